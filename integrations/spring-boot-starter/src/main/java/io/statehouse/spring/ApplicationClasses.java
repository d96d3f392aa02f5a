package io.statehouse.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** Reads the class files of the application's own packages, without loading them. */
final class ApplicationClasses {
    private static final int MAJOR_VERSION_OFFSET = 6;

    /** @param text the file's bytes as characters, which contain the name of each class that it refers to */
    record ClassFile(String name, String text) {
        ClassNode parse() {
            return ApplicationClasses.parse(text.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    private ApplicationClasses() {}

    static void forEach(ConfigurableListableBeanFactory beans, Consumer<ClassFile> action) {
        if (!AutoConfigurationPackages.has(beans)) {
            return;
        }
        var resolver = new PathMatchingResourcePatternResolver(beans.getBeanClassLoader());
        try {
            for (String name : AutoConfigurationPackages.get(beans)) {
                // The default package would include all libraries.
                if (name.isEmpty()) {
                    continue;
                }
                for (Resource file : resolver.getResources("classpath*:" + name.replace('.', '/') + "/**/*.class")) {
                    action.accept(new ClassFile(
                            String.valueOf(file.getFilename()), file.getContentAsString(StandardCharsets.ISO_8859_1)));
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Overwrites the version in {@code bytes}: ASM rejects that of a newer JDK, although the instructions are the same. */
    static ClassNode parse(byte[] bytes) {
        ByteBuffer.wrap(bytes).putShort(MAJOR_VERSION_OFFSET, (short) Opcodes.V17);
        var type = new ClassNode();
        new ClassReader(bytes).accept(type, ClassReader.SKIP_DEBUG);
        return type;
    }
}
