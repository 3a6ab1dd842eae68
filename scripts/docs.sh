# shellcheck shell=sh
# `./weir docs`. The launcher sources this file, which uses its functions and variables.

# Adds to $missing what the site needs.
need_site_tools() {
    command -v mkdocs >/dev/null || missing="$missing mkdocs"
    mkdocs build --help 2>/dev/null | grep -q material || missing="$missing mkdocs-material"
}

# section TITLE FOLDER...: the pages of these folders for the navigation, in the order in which the index names them.
section() {
    echo "  - $1:"
    shift
    for folder; do
        grep -o "]($folder/[^)#]*\.md" docs/README.md | awk '!seen[$0]++ { print "    - docs/" substr($0, 3) }'
    done
}

# Builds target/site from the pages that the package has too. MkDocs fails on a link to any other file.
build_site() (
    cd "$root"
    rm -rf target/site-source
    mkdir -p target/site-source
    tar -c --exclude=target ./*.md docs examples | tar -x -C target/site-source
    cp scripts/site.css target/site-source
    {
        cat scripts/mkdocs.yml
        echo "nav:"
        echo "  - Weir: README.md"
        echo "  - Contents: docs/README.md"
        section Guides start guides
        section Concepts concepts
        section Operate operate
        section Reference reference
        section Development dev
    } >target/mkdocs.yml
    mkdocs build --strict -f target/mkdocs.yml
)

# run_docs [--update | --pictures]
run_docs() {
    failure=2
    case "$*" in
    --update)
        export WEIR_UPDATE_DOCS=1
        run_fast_tests ReferenceTest OpenApiFileTest
        ;;
    --pictures)
        command -v chromedriver >/dev/null || install chromium chromium-driver
        export WEIR_UPDATE_DOCS=1
        run_fast_tests DashboardPictureTest
        ;;
    '') ;;
    *) fail "usage: weir docs [--update | --pictures]" ;;
    esac
    missing=
    need_site_tools
    # shellcheck disable=SC2086
    [ -z "$missing" ] || install $missing
    build_site
    echo "The site is in target/site. To read it with its search: python3 -m http.server -d target/site"
}
