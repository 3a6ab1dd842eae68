package io.weir.node.testkit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Loads all classes anew, as if a version of a library had renamed a member. */
public final class ChangedLibrary extends URLClassLoader {
    private static final List<ClassLoader> KEPT = new CopyOnWriteArrayList<>();

    private final String prefix;
    private final String name;

    private ChangedLibrary(URL[] path, String prefix, String name) {
        super(path, ClassLoader.getPlatformClassLoader());
        this.prefix = prefix;
        this.name = name;
    }

    /**
     * Runs a probe against the changed library.
     *
     * @param prefix of the classes in which the member is renamed; it must cover the library's own uses
     * @param probe public, with a constructor without parameters
     */
    public static String run(
            String prefix, String member, Class<? extends Function<String, String>> probe, String argument)
            throws IOException, ReflectiveOperationException {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        ChangedLibrary loader = new ChangedLibrary(path.toArray(URL[]::new), prefix, member);
        keep(loader);
        thread.setContextClassLoader(loader);
        try {
            @SuppressWarnings("unchecked")
            Function<String, String> loaded = (Function<String, String>)
                    loader.loadClass(probe.getName()).getConstructor().newInstance();
            return loaded.apply(argument);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * Keeps a loader of Netty from being collected. Its native libraries would be unloaded, and would then unregister the native
     * methods of the classes that all other tests use.
     */
    public static void keep(ClassLoader loader) {
        KEPT.add(loader);
    }

    @Override
    protected Class<?> findClass(String className) throws ClassNotFoundException {
        URL file = className.startsWith(prefix) ? findResource(className.replace('.', '/') + ".class") : null;
        if (file == null) {
            return super.findClass(className);
        }
        try (InputStream in = file.openStream()) {
            byte[] changed = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                    .replace(constant(name), constant("_" + name))
                    .getBytes(StandardCharsets.ISO_8859_1);
            return defineClass(className, changed, 0, changed.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(className, e);
        }
    }

    /** An entry of the constant pool (JVMS §4.4.7). */
    private static String constant(String text) {
        return "\1\0" + (char) text.length() + text;
    }
}
