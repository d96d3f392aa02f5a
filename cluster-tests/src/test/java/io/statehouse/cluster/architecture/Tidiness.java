package io.statehouse.cluster.architecture;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Checks Java sources against the style rules that the formatter and Error Prone do not cover. */
final class Tidiness extends TreePathScanner<@Nullable Void, @Nullable Void> {
    private static final Pattern POSTPONED = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|X" + "XX)\\b");
    private static final Pattern SUPPRESSION = Pattern.compile("^\\s*@SuppressWarnings\\([^)]*\\)\\s*$");

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    // One for all: opening the JDK's own classes anew for each file would take most of the time.
    private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    private final CompilationUnitTree unit;
    private final Trees trees;
    private final SourceFile file;
    private final List<String> complaints = new ArrayList<>();

    private Tidiness(CompilationUnitTree unit, Trees trees, SourceFile file) {
        this.unit = unit;
        this.trees = trees;
        this.file = file;
    }

    /** Everything that is untidy in files, each with its place. */
    static List<String> complaints(List<SourceFile> files) {
        try {
            var sources = files.stream()
                    .map(file -> inMemory(file.path(), file.text()))
                    .toList();
            var task =
                    (JavacTask) COMPILER.getTask(null, FILES, diagnostic -> {}, List.of("-proc:none"), null, sources);
            var file = files.iterator();
            List<String> complaints = new ArrayList<>();
            for (CompilationUnitTree unit : task.parse()) {
                var scan = new Tidiness(unit, Trees.instance(task), file.next());
                scan.lines();
                scan.scan(unit, null);
                complaints.addAll(scan.complaints);
            }
            return complaints;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void lines() {
        var lines = file.text().lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            if (line.indexOf('\t') >= 0) {
                complain(i + 1, "a tab");
            }
            if (POSTPONED.matcher(line).find()) {
                complain(i + 1, "work put off; do it or file it");
            }
            if (SUPPRESSION.matcher(line).matches()
                    && (i == 0 || !lines.get(i - 1).strip().startsWith("//"))) {
                complain(i + 1, "a warning is suppressed without a reason beside it");
            }
        }
    }

    @Override
    public @Nullable Void visitClass(ClassTree type, @Nullable Void nothing) {
        boolean isShipped = !file.isTest() && type.getModifiers().getFlags().contains(Modifier.PUBLIC);
        // A CLI command is described by its help text.
        boolean isCommand = type.getModifiers().getAnnotations().stream()
                .anyMatch(
                        annotation -> annotation.getAnnotationType().toString().equals("Command"));
        if (isShipped && !isCommand && !opensWithASentence()) {
            complain(
                    lineOf(type), "the public type " + type.getSimpleName() + " does not say its idea in one sentence");
        }
        return super.visitClass(type, null);
    }

    private boolean opensWithASentence() {
        var comment = trees.getDocComment(getCurrentPath());
        return comment != null && comment.strip().matches("(?s)(?!@).{8,}");
    }

    @Override
    public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void nothing) {
        if (call.getMethodSelect() instanceof MemberSelectTree callee) {
            String name = callee.getIdentifier().toString();
            String of = nameOf(callee.getExpression());
            if (of.equals("Thread") && name.equals("sleep")) {
                complain(lineOf(call), "Thread.sleep; wait for a condition with a deadline");
            }
            boolean prints = of.equals("System.out") || of.equals("System.err");
            if (prints && file.mustBeSilent()) {
                complain(lineOf(call), of + "." + name + " outside a command line; log it or return it");
            }
            if (name.equals("printStackTrace") && file.mustBeSilent()) {
                complain(lineOf(call), "a stack trace is printed; throw it or log it");
            }
        }
        return super.visitMethodInvocation(call, null);
    }

    /** A name of one or two parts; empty for anything else, whose text may be long. */
    private static String nameOf(ExpressionTree expression) {
        if (expression instanceof IdentifierTree name) {
            return name.getName().toString();
        }
        return expression instanceof MemberSelectTree member && member.getExpression() instanceof IdentifierTree of
                ? of.getName() + "." + member.getIdentifier()
                : "";
    }

    private long lineOf(com.sun.source.tree.Tree tree) {
        return unit.getLineMap().getLineNumber(trees.getSourcePositions().getStartPosition(unit, tree));
    }

    private void complain(long line, String what) {
        complaints.add(file.path() + ":" + line + ": " + what);
    }

    /** A source for the compiler that is in no file. */
    static JavaFileObject inMemory(String path, String text) {
        return new SimpleJavaFileObject(URI.create("memory:///" + path), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }
}
