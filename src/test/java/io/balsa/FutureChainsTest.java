package io.balsa;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Searches the sources for future chains that would break if the future completed on another thread
 * while the chain is still being built. That race needs a thread to be preempted between two calls,
 * which no test can arrange at run time.
 */
@Tag("extended")
class FutureChainsTest {
  private static final Set<String> LISTENERS = Set.of("onSuccess", "onFailure", "onComplete");
  private static final Set<String> STAGES =
      Set.of("compose", "flatMap", "map", "transform", "recover", "eventually");
  private static final Set<String> RESPONSES = Set.of("response", "send");

  private static final List<TreePath> calls = new ArrayList<>();

  @BeforeAll
  static void parseTheProduct() throws IOException {
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, UTF_8);
        Stream<Path> all = Files.walk(Path.of("src/main/java"))) {
      List<Path> sources = all.filter(file -> file.toString().endsWith(".java")).toList();
      JavacTask task =
          (JavacTask)
              javac.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
      for (CompilationUnitTree unit : task.parse()) {
        new Calls().scan(unit, null);
      }
    }
    assertThat(calls).anyMatch(call -> LISTENERS.contains(name(call.getLeaf())));
  }

  @AfterAll
  static void releaseTheTrees() {
    calls.clear();
  }

  private static final class Calls extends TreePathScanner<Void, Void> {
    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void none) {
      calls.add(getCurrentPath());
      return super.visitMethodInvocation(call, null);
    }
  }

  @Test
  void noStageCountsOnAListenerHavingRun() {
    assertThat(
            calls.stream()
                .filter(call -> LISTENERS.contains(name(call.getLeaf())) && isContinued(call))
                .filter(call -> !staysOnOneScheduler(call))
                .map(FutureChainsTest::place))
        .as("listeners whose future is continued; use andThen with bus.Steps")
        .isEmpty();
  }

  @Test
  void aResponseGetsItsHandlersInTheStageThatSendsTheRequest() {
    assertThat(
            calls.stream()
                .filter(call -> RESPONSES.contains(name(call.getLeaf())) && isResultOfStage(call))
                .filter(call -> !staysOnOneScheduler(call))
                .map(FutureChainsTest::place))
        .as("responses that a later stage reads; what arrives before it is dropped")
        .isEmpty();
  }

  /** The client's protocols make, continue and complete their futures on one thread. */
  private static boolean staysOnOneScheduler(TreePath call) {
    String name = call.getCompilationUnit().getPackageName().toString();
    return name.startsWith("io.balsa.client.") && !name.equals("io.balsa.client.spi");
  }

  private static boolean isContinued(TreePath call) {
    Tree parent = call.getParentPath().getLeaf();
    if (parent instanceof MemberSelectTree next
        && LISTENERS.contains(next.getIdentifier().toString())) {
      return isContinued(call.getParentPath().getParentPath());
    }
    return parent instanceof LambdaExpressionTree
        ? isResultOfStage(call)
        : !(parent instanceof ExpressionStatementTree);
  }

  private static boolean isResultOfStage(TreePath call) {
    TreePath owner = call.getParentPath();
    if (owner.getLeaf() instanceof ReturnTree) {
      while (!(owner.getLeaf() instanceof LambdaExpressionTree
          || owner.getLeaf() instanceof MethodTree)) {
        owner = owner.getParentPath();
      }
    }
    return owner.getLeaf() instanceof LambdaExpressionTree
        && STAGES.contains(name(owner.getParentPath().getLeaf()));
  }

  /**
   * Returns the method's name if the tree is a method call on an object, or else an empty string.
   */
  private static String name(Tree tree) {
    return tree instanceof MethodInvocationTree call
            && call.getMethodSelect() instanceof MemberSelectTree method
        ? method.getIdentifier().toString()
        : "";
  }

  private static String place(TreePath call) {
    MethodInvocationTree tree = (MethodInvocationTree) call.getLeaf();
    String arguments = tree.getArguments().toString().lines().findFirst().orElse("");
    return "%s: %s(%s)"
        .formatted(call.getCompilationUnit().getSourceFile().getName(), name(tree), arguments);
  }
}
