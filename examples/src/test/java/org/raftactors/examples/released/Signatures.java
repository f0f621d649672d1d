package org.raftactors.examples.released;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/**
 * Public types as text, one line for each thing that a program can depend on. A method that
 * implementations must have begins with "abstract".
 */
final class Signatures {

  static final String ABSTRACT = "abstract ";

  private static final Set<String> OF_EVERY_OBJECT =
      Set.of("equals(Object)", "hashCode()", "toString()");

  private Signatures() {}

  /** The kind and name of a type: a line that no other type has. */
  static String head(Class<?> type) {
    int modifiers = type.getModifiers();
    String kind;
    if (type.isEnum()) {
      kind = "enum";
    } else if (type.isRecord()) {
      kind = "record";
    } else if (type.isInterface()) {
      kind = type.isSealed() ? "sealed interface" : "interface";
    } else {
      kind =
          (Modifier.isFinal(modifiers) ? "final " : "")
              + (Modifier.isAbstract(modifiers) ? ABSTRACT : "")
              + "class";
    }
    return kind + " " + type.getName() + variables(type);
  }

  /** Lines of the type itself, sorted: its members, permitted subtypes and supertypes. */
  static Set<String> declared(Class<?> type) {
    Set<String> lines = new TreeSet<>();
    if (type.isEnum()) {
      lines.add("constants " + Arrays.toString(type.getEnumConstants()));
    }
    if (type.isSealed()) {
      lines.add(
          Arrays.stream(type.getPermittedSubclasses())
              .map(each -> brief(each.getName()))
              .sorted()
              .collect(Collectors.joining(", ", "permits ", "")));
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isOffered(constructor) && !type.isEnum()) {
        lines.add(text(constructor, "new"));
      }
    }
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isPublic(field.getModifiers()) && !field.isEnumConstant()) {
        String fieldType = field.getGenericType().getTypeName();
        lines.add(brief(statics(field.getModifiers()) + fieldType + " " + field.getName()));
      }
    }
    addMethodsAndSupertypes(type, lines);
    return lines;
  }

  /** Lines of the type and of its released supertypes: all that a program can use of it. */
  static Set<String> inherited(Class<?> type) {
    Set<String> lines = new LinkedHashSet<>(declared(type));
    supertypes(type).filter(ReleasedApi::contains).forEach(each -> lines.addAll(inherited(each)));
    return lines;
  }

  private static void addMethodsAndSupertypes(Class<?> type, Set<String> lines) {
    for (Method method : type.getDeclaredMethods()) {
      String text = text(method, method.getName());
      boolean ofAll = OF_EVERY_OBJECT.stream().anyMatch(each -> text.endsWith(" " + each));
      boolean ofEnums = type.isEnum() && Modifier.isStatic(method.getModifiers());
      if (isOffered(method) && !ofAll && !ofEnums) {
        lines.add((isToImplement(type, method) ? ABSTRACT : "") + text);
      }
    }
    supertypes(type)
        .forEach(
            each -> {
              if (ReleasedApi.contains(each) || !each.getName().startsWith("org.raftactors.")) {
                lines.add(brief("is " + each.getName()));
              } else {
                addMethodsAndSupertypes(each, lines);
              }
            });
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    Class<?> parent = type.getSuperclass();
    Stream<Class<?>> parents =
        parent == null || (parent.getName().startsWith("java.lang.") && !isThrowable(parent))
            ? Stream.of()
            : Stream.of(parent);
    return Stream.concat(parents, Arrays.stream(type.getInterfaces()));
  }

  private static boolean isThrowable(Class<?> type) {
    return Throwable.class.isAssignableFrom(type);
  }

  private static boolean isToImplement(Class<?> type, Method method) {
    return Modifier.isAbstract(method.getModifiers())
        && !type.isSealed()
        && !type.isEnum()
        && type != RocksDbStore.class; // which users get and do not make
  }

  /** Returns the supertypes, fields and unmarked members of a type that name an internal type. */
  static Set<String> exposures(Class<?> type) {
    List<String> signatures = new ArrayList<>();
    Stream.concat(
            Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
        .forEach(each -> signatures.add("is " + each.getTypeName()));
    Stream.of(type.getFields())
        .filter(field -> field.getDeclaringClass() == type)
        .forEach(
            field -> signatures.add(field.getGenericType().getTypeName() + " " + field.getName()));
    Stream.of(type.getDeclaredConstructors())
        .filter(each -> isVisible(each) && !InternalMarks.isOn(each))
        .forEach(each -> signatures.add(qualifiedText(each, "new")));
    Stream.of(type.getDeclaredMethods())
        .filter(each -> isVisible(each) && !InternalMarks.isOn(each))
        .forEach(each -> signatures.add(qualifiedText(each, each.getName())));
    return signatures.stream()
        .filter(Signatures::namesInternalType)
        .map(signature -> brief(type.getName() + ": " + signature))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the lines of the members that are marked as internal, which no release promises anew.
   */
  static Set<String> marked(Class<?> type) {
    return Stream.<Executable>concat(
            Stream.of(type.getConstructors()), Stream.of(type.getDeclaredMethods()))
        .filter(each -> isVisible(each) && InternalMarks.isOn(each))
        .map(each -> text(each, each instanceof Method ? each.getName() : "new"))
        .collect(Collectors.toSet());
  }

  /** Members that name internal types are not for users, though Java has to make them public. */
  private static boolean isOffered(Executable member) {
    return isVisible(member) && !namesInternalType(member.toGenericString());
  }

  private static boolean isVisible(Executable member) {
    int modifiers = member.getModifiers();
    boolean isExtensible = !Modifier.isFinal(member.getDeclaringClass().getModifiers());
    return (Modifier.isPublic(modifiers) || (Modifier.isProtected(modifiers) && isExtensible))
        && !member.isSynthetic();
  }

  private static boolean namesInternalType(String signature) {
    return ApiList.TYPE
        .matcher(signature)
        .results()
        .anyMatch(name -> !ApiList.contains(name.group()));
  }

  /** Without the packages that nobody needs to be told. */
  private static String brief(String text) {
    return text.replaceAll("\\bjava\\.([a-z]+\\.)+(?=[A-Z])", "").replace("org.raftactors.", "");
  }

  private static String text(Executable member, String name) {
    return brief(qualifiedText(member, name));
  }

  private static String qualifiedText(Executable member, String name) {
    String variables = variables(member).trim();
    String parameters =
        Arrays.stream(member.getGenericParameterTypes())
            .map(Type::getTypeName)
            .collect(Collectors.joining(", "));
    return statics(member.getModifiers())
        + (variables.isEmpty() ? "" : variables + " ")
        + (member instanceof Method method ? method.getGenericReturnType().getTypeName() + " " : "")
        + name
        + "("
        + (member.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters)
        + ")"
        + checkedExceptions(member);
  }

  private static String checkedExceptions(Executable member) {
    String names =
        Arrays.stream(member.getExceptionTypes())
            .filter(each -> !RuntimeException.class.isAssignableFrom(each))
            .map(Class::getName)
            .sorted()
            .collect(Collectors.joining(", "));
    return names.isEmpty() ? "" : " throws " + names;
  }

  private static String statics(int modifiers) {
    return Modifier.isStatic(modifiers) ? "static " : "";
  }

  private static String variables(GenericDeclaration declaration) {
    if (declaration.getTypeParameters().length == 0) {
      return "";
    }
    return Arrays.stream(declaration.getTypeParameters())
        .map(Signatures::variable)
        .collect(Collectors.joining(", ", "<", ">"));
  }

  private static String variable(TypeVariable<?> variable) {
    String bounds =
        Arrays.stream(variable.getBounds())
            .filter(bound -> bound != Object.class)
            .map(Type::getTypeName)
            .collect(Collectors.joining(" & "));
    return variable.getName() + (bounds.isEmpty() ? "" : " extends " + bounds);
  }
}
