package io.weir.node.admin;

import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.doctree.EntityTree;
import com.sun.source.doctree.LinkTree;
import com.sun.source.doctree.LiteralTree;
import com.sun.source.doctree.ParamTree;
import com.sun.source.doctree.TextTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The records in a folder of sources, with their Javadoc as Markdown. */
final class RecordDocs {
    private final List<Class<?>> records = new ArrayList<>();

    /** By the name of the class, and with {@code #COMPONENT} behind it. */
    private final Map<String, String> texts = new HashMap<>();

    RecordDocs(Path folder) throws IOException, ClassNotFoundException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
                Stream<Path> sources = Files.list(folder)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null,
                    files,
                    null,
                    null,
                    null,
                    files.getJavaFileObjectsFromPaths(sources.sorted().toList()));
            for (CompilationUnitTree unit : task.parse()) {
                visit(DocTrees.instance(task), new TreePath(unit), unit.getTypeDecls(), unit.getPackageName() + ".");
            }
        }
    }

    List<Class<?>> records() {
        return records;
    }

    /** Empty if it has none. */
    String of(Class<?> type) {
        return texts.getOrDefault(type.getName(), "");
    }

    String of(Class<?> type, String component) {
        return texts.getOrDefault(type.getName() + "#" + component, "");
    }

    private void visit(DocTrees trees, TreePath parent, List<? extends Tree> members, String prefix)
            throws ClassNotFoundException {
        for (Tree member : members) {
            if (member instanceof ClassTree type) {
                TreePath path = new TreePath(parent, type);
                String name = prefix + type.getSimpleName();
                if (type.getKind() == Tree.Kind.RECORD) {
                    records.add(Class.forName(name));
                }
                DocCommentTree comment = trees.getDocCommentTree(path);
                if (comment != null) {
                    add(name, comment);
                }
                visit(trees, path, type.getMembers(), name + "$");
            }
        }
    }

    private void add(String type, DocCommentTree comment) {
        texts.put(type, markdown(comment.getFullBody()));
        for (DocTree tag : comment.getBlockTags()) {
            if (tag instanceof ParamTree param) {
                texts.put(type + "#" + param.getName(), markdown(param.getDescription()));
            }
        }
    }

    private static String markdown(List<? extends DocTree> parts) {
        return parts.stream()
                .map(RecordDocs::markdown)
                .collect(Collectors.joining())
                .replaceAll("\\s+", " ")
                .strip();
    }

    private static String markdown(DocTree part) {
        return switch (part) {
            case TextTree text -> text.getBody();
            case LiteralTree code -> "`" + code.getBody().getBody() + "`";
            case LinkTree link -> "`" + link.getReference().getSignature().replaceFirst("^#", "") + "`";
            case EntityTree entity -> entity.toString();
            case null, default -> " ";
        };
    }
}
