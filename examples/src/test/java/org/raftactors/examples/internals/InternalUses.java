package org.raftactors.examples.internals;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.annotation.InternalStableApi;
import org.raftactors.examples.internals.ScalaSignatures.Member;

/** Finds the internals of Pekko that a compiled class uses. */
final class InternalUses {

  private static final Pattern INTERNAL_PACKAGE = Pattern.compile("\\.(internal|impl)(\\.|$)");
  private static final Pattern REFLECTION =
      Pattern.compile("java\\.lang\\..*\\.(getDeclared(Field|Method)|privateLookupIn).*");

  /** Pekko documents this method as Java API, and hides it only from Scala. */
  private static final String JAVA_API_OF_BYTES = "org.apache.pekko.util.ByteString.toArray()";

  private final ScalaSignatures signatures = new ScalaSignatures();

  /** Describes each use. */
  Set<String> of(JavaClass user) {
    Set<String> uses = new TreeSet<>();
    for (Dependency dependency : user.getDirectDependenciesFromSelf()) {
      JavaClass type = dependency.getTargetClass().getBaseComponentType();
      if (isOfPekko(type) && isInternal(type)) {
        uses.add("names " + type.getName());
      }
    }
    List<JavaClass> parents = new ArrayList<>(user.getRawInterfaces());
    user.getRawSuperclass().ifPresent(parents::add);
    for (JavaClass parent : parents) {
      if (isOfPekko(parent) && parent.isAnnotatedWith(DoNotInherit.class)) {
        uses.add("extends " + parent.getName());
      }
    }
    for (JavaAccess<?> access : user.getAccessesFromSelf()) {
      if (isInternal(access.getTarget(), user)) {
        uses.add("uses " + access.getTarget().getFullName());
      } else if (REFLECTION.matcher(access.getTarget().getFullName()).matches()
          && user.getReferencedClassObjects().stream().anyMatch(c -> isOfPekko(c.getValue()))) {
        uses.add("reflects with " + access.getName());
      }
    }
    for (JavaMethod method : user.getMethods()) {
      if (!method.getModifiers().contains(JavaModifier.STATIC)
          && isInternal(user, method.getName(), method.getRawParameterTypes(), false, user)) {
        uses.add("overrides " + method.getName());
      }
    }
    return uses;
  }

  /** Leaves out Pekko Discovery, which is optional and not on the class path of this module. */
  private static boolean isOfPekko(JavaClass type) {
    return type.getName().startsWith("org.apache.pekko.")
        && !type.getPackageName().equals("org.apache.pekko.discovery");
  }

  private boolean isInternal(JavaClass type) {
    return INTERNAL_PACKAGE.matcher(type.getPackageName()).find()
        || type.isAnnotatedWith(InternalApi.class)
        || type.isAnnotatedWith(InternalStableApi.class)
        || signatures.isInternal(type.reflect());
  }

  private boolean isInternal(AccessTarget target, JavaClass user) {
    if (target.resolveMember().filter(member -> isOfPekko(member.getOwner())).isEmpty()
        || target.getFullName().equals(JAVA_API_OF_BYTES)) {
      return false;
    }
    List<JavaClass> parameters =
        target instanceof CodeUnitAccessTarget code ? code.getRawParameterTypes() : List.of();
    boolean isStatic =
        target
            .resolveMember()
            .filter(m -> m.getModifiers().contains(JavaModifier.STATIC))
            .isPresent();
    return isInternal(target.getOwner(), target.getName(), parameters, isStatic, user);
  }

  /**
   * A member is internal unless one of its declarations in Pekko is open to the user. A public
   * class may inherit from an internal class, whose members then count as public, unless they are
   * protected.
   */
  private boolean isInternal(
      JavaClass owner, String name, List<JavaClass> parameters, boolean isStatic, JavaClass user) {
    boolean isDeclared = false;
    for (JavaClass type : name.equals("<init>") ? List.of(owner) : lineageInPekko(owner)) {
      Optional<Member> member =
          signatures.membersOf(type.reflect(), isStatic).stream()
              .filter(m -> m.name().equals(name) && m.parameters().size() == parameters.size())
              .max(Comparator.comparingLong(m -> likeness(m, parameters)));
      if (member.isPresent()) {
        boolean isOpen =
            member.get().isProtected()
                ? !isInternal(type) && (!member.get().isInternal() || inherits(user, type))
                : !member.get().isInternal();
        if (isOpen) {
          return false;
        }
        isDeclared = true;
      }
    }
    return isDeclared;
  }

  private static boolean inherits(JavaClass user, JavaClass type) {
    return user.isAssignableTo(type.getName())
        || user.getEnclosingClass().filter(outer -> inherits(outer, type)).isPresent();
  }

  /** Tells overloads apart. */
  private static long likeness(Member member, List<JavaClass> parameters) {
    return IntStream.range(0, parameters.size())
        .filter(i -> parameters.get(i).getSimpleName().equalsIgnoreCase(member.parameters().get(i)))
        .count();
  }

  private static List<JavaClass> lineageInPekko(JavaClass type) {
    List<JavaClass> all = new ArrayList<>(type.getClassHierarchy());
    all.addAll(type.getAllRawInterfaces());
    return all.stream().filter(InternalUses::isOfPekko).toList();
  }
}
