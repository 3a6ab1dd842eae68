# shellcheck shell=sh
# `./weir docs`. checkout.sh sources this file, which uses the functions and variables of that and of the launcher.

# Adds to $missing what the site needs.
need_site_tools() {
    command -v mkdocs >/dev/null || missing="$missing mkdocs"
    mkdocs build --help 2>/dev/null | grep -q material || missing="$missing mkdocs-material"
}

# Builds target/site from the pages that the package has too, and a front page. MkDocs fails on a link to any other file.
build_site() (
    cd "$root"
    rm -rf target/site-source
    mkdir -p target/site-source
    tar -c --exclude=target ./*.md docs examples | tar -x -C target/site-source
    cp scripts/site.css scripts/site/front.md scripts/site/cluster.svg target/site-source
    cp core/control/src/main/resources/io/weir/node/admin/ui/icon.svg target/site-source
    PYTHONDONTWRITEBYTECODE=1 mkdocs build --strict -f scripts/mkdocs.yml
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
