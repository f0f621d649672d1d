package org.raftactors.examples.internals;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the places in one source file where the default locale shapes a text for a program. A
 * sentence for people may have the digits of their locale, unless it suggests a command.
 */
final class LocaleUses {

  private static final String LOCAL = "%([0-9]+\\$)?[-#+0,(]*[0-9]*(\\.[0-9]+)?[defgtTSC]";

  private static final Pattern HAS_LOCAL = Pattern.compile(LOCAL);

  private static final Pattern FOR_A_PROGRAM =
      Pattern.compile(
          String.join(
              "|",
              "^\\S*$", // a name or a path
              "[?&][\\w-]+=" + LOCAL, // a URL
              "^[^`]*(`[^`]*`[^`]*)*`[^`]*" + LOCAL, // a suggested command
              "(--[a-z-]+[ =]|-D\\S+=)" + LOCAL, // an option
              "(?m:^\\s*[\\w.-]+ = " + LOCAL + "\\w*$)", // a line of settings
              "<\\w+[ >]", // markup
              "\":", // JSON
              "\\b(SELECT|INSERT|UPDATE|DELETE) "));

  /** Scripts read the output of the tools, and replicas must agree on the system's texts. */
  private static final Pattern WITHOUT_PROSE =
      Pattern.compile(
          "org\\.raftactors\\.(admin\\..*|journal\\.internal\\.admin|cluster\\..*\\.(explain|system))");

  private static final int DEEPEST = 4;

  private final List<Tree> trees = new ArrayList<>();

  private LocaleUses(CompilationUnitTree unit) {
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
        if (tree != null) {
          trees.add(tree);
        }
        return super.scan(tree, null);
      }
    }.scan(unit, null);
  }

  static List<String> in(CompilationUnitTree unit) {
    LocaleUses file = new LocaleUses(unit);
    boolean isStrict = WITHOUT_PROSE.matcher(String.valueOf(unit.getPackageName())).matches();
    Stream<String> patterns =
        file.trees.stream()
            .flatMap(LocaleUses::patternOf)
            .flatMap(pattern -> file.texts(pattern, DEEPEST))
            .map(text -> text.replace("%%", ""))
            .filter(text -> HAS_LOCAL.matcher(text).find())
            .filter(text -> isStrict || FOR_A_PROGRAM.matcher(text).find());
    return Stream.concat(
            patterns, file.trees.stream().filter(LocaleUses::lacksLocale).map(Tree::toString))
        .distinct()
        .map(use -> unit.getSourceFile().getName() + ": " + use)
        .toList();
  }

  /** Gives the pattern of a call that formats with the default locale. */
  private static Stream<ExpressionTree> patternOf(Tree tree) {
    if (tree instanceof MemberReferenceTree method && method.getName().contentEquals("formatted")) {
      return Stream.of(method.getQualifierExpression());
    } else if (tree instanceof MethodInvocationTree call
        && call.getMethodSelect() instanceof MemberSelectTree method) {
      String name = method.getIdentifier().toString();
      if (name.equals("formatted")) {
        return Stream.of(method.getExpression());
      } else if (name.matches("format|printf") && !hasLocale(call.getArguments())) {
        return call.getArguments().stream().limit(1).map(ExpressionTree.class::cast);
      }
    }
    return Stream.empty();
  }

  private static boolean lacksLocale(Tree tree) {
    if (tree instanceof MethodInvocationTree call
        && call.getMethodSelect() instanceof MemberSelectTree method) {
      boolean isLocal =
          method
                  .getIdentifier()
                  .toString()
                  .matches("to(Lower|Upper)Case|ofPattern|ofLocalized.*|toFormatter")
              || method
                  .getExpression()
                  .toString()
                  .matches("(Number|Message|Date)Format|Calendar|Collator");
      return isLocal
          && !hasLocale(call.getArguments())
          && !method.toString().startsWith("Character.");
    } else if (tree instanceof MemberReferenceTree method) {
      return method.toString().matches("String::to(Lower|Upper)Case");
    }
    return tree instanceof NewClassTree made
        && made.getIdentifier().toString().matches("(SimpleDate|Decimal|Message)Format")
        && !hasLocale(made.getArguments());
  }

  private static boolean hasLocale(List<? extends ExpressionTree> arguments) {
    return arguments.stream().anyMatch(each -> each.toString().contains("Locale.ROOT"));
  }

  /** Gives the texts that an expression may have, as far as this file tells. */
  private Stream<String> texts(ExpressionTree tree, int depth) {
    if (tree instanceof LiteralTree literal) {
      return Stream.of(String.valueOf(literal.getValue()));
    } else if (tree instanceof ParenthesizedTree inner) {
      return texts(inner.getExpression(), depth);
    } else if (tree instanceof ConditionalExpressionTree choice) {
      return Stream.concat(
          texts(choice.getTrueExpression(), depth), texts(choice.getFalseExpression(), depth));
    } else if (tree instanceof BinaryTree sum) {
      return texts(sum.getLeftOperand(), depth)
          .flatMap(left -> texts(sum.getRightOperand(), depth).map(left::concat));
    } else if (tree instanceof IdentifierTree name && depth > 0) {
      return Stream.concat(
          Stream.of("?"),
          trees.stream()
              .flatMap(each -> valuesOf(each, name.toString()))
              .flatMap(value -> texts(value, depth - 1))
              .distinct()
              .limit(50));
    }
    return Stream.of("?");
  }

  /** Gives the first value of a variable, or the arguments that this file passes for it. */
  private Stream<ExpressionTree> valuesOf(Tree tree, String name) {
    if (tree instanceof VariableTree variable && variable.getName().contentEquals(name)) {
      return Stream.ofNullable(variable.getInitializer());
    } else if (tree instanceof MethodTree method) {
      int place =
          method.getParameters().stream()
              .map(each -> each.getName().toString())
              .toList()
              .indexOf(name);
      return place < 0 ? Stream.empty() : argumentsOf(method.getName().toString(), place);
    }
    return Stream.empty();
  }

  private Stream<ExpressionTree> argumentsOf(String method, int place) {
    return trees.stream()
        .filter(MethodInvocationTree.class::isInstance)
        .map(MethodInvocationTree.class::cast)
        .filter(
            call ->
                call.getMethodSelect() instanceof IdentifierTree name
                    && name.getName().contentEquals(method))
        .flatMap(call -> call.getArguments().stream().skip(place).limit(1));
  }
}
