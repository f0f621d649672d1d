package org.raftactors.examples.released;

import com.sun.source.util.JavacTask;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.tools.ToolProvider;
import org.apache.pekko.annotation.InternalApi;

/**
 * Finds the annotation {@link InternalApi}. It is kept in class files but hidden from reflection,
 * so the compiler reads it.
 */
final class InternalMarks {

  private static final JavacTask COMPILER =
      (JavacTask)
          ToolProvider.getSystemJavaCompiler()
              .getTask(
                  null,
                  null,
                  null,
                  List.of("-proc:none", "-classpath", System.getProperty("java.class.path")),
                  null,
                  null);

  private InternalMarks() {}

  static synchronized boolean isOnPackage(String name) {
    return isOn(Objects.requireNonNull(COMPILER.getElements().getPackageElement(name), name));
  }

  /** Takes the canonical name of the type. */
  static synchronized boolean isOnType(String name) {
    return isOn(type(name));
  }

  static synchronized boolean isOn(Executable member) {
    String name = member instanceof Method ? member.getName() : "<init>";
    List<String> parameters =
        Arrays.stream(member.getParameterTypes()).map(Class::getCanonicalName).toList();
    return type(member.getDeclaringClass().getCanonicalName()).getEnclosedElements().stream()
        .anyMatch(
            each ->
                each instanceof ExecutableElement found
                    && found.getSimpleName().contentEquals(name)
                    && isOn(found)
                    && parameters(found).equals(parameters));
  }

  private static boolean isOn(Element element) {
    return element.getAnnotation(InternalApi.class) != null;
  }

  private static List<String> parameters(ExecutableElement member) {
    return member.getParameters().stream()
        .map(each -> COMPILER.getTypes().erasure(each.asType()).toString())
        .map(type -> type.replaceAll("@\\S+ ", "").replace("...", "[]"))
        .toList();
  }

  private static Element type(String name) {
    return Objects.requireNonNull(COMPILER.getElements().getTypeElement(name), name);
  }
}
