package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields that hold the data of a class. They are found once for each class.
 *
 * @param all the fields without those of the next two lists
 * @param dropped the fields that may be lost, because {@code @JsonIgnoreProperties} names them
 * @param ignored the other fields that an annotation leaves out
 * @param isOpaque true if the class belongs to the JDK or to a language, so that it lists no fields
 */
record CborFields(
    List<Field> all,
    List<Field> dropped,
    List<Field> ignored,
    boolean isOpaque,
    boolean hasEquals) {

  /** A field is visible if Jackson has a way to write it. */
  record Field(AnnotatedField member, @Nullable AnnotatedMethod getter, boolean isVisible) {

    String title() {
      return "the field \"%s\" of %s"
          .formatted(member.getName(), member.getDeclaringClass().getName());
    }

    /** Tells whether the declared type promises no more than some collection, at any depth. */
    boolean takesAnyCollection() {
      String type = member.getType().toCanonical();
      return type.contains(Collection.class.getName()) || type.contains(Iterable.class.getName());
    }

    /** A getter may replace null by a default, which is then all that a program sees. */
    @Nullable Object of(Object owner) {
      Object value = member.getValue(owner);
      return value == null && isVisible ? byGetter(owner) : value;
    }

    @Nullable Object shownBy(Object owner) {
      return getter == null ? member.getValue(owner) : getter.getValue(owner);
    }

    @Nullable Object byGetter(Object owner) {
      return getter == null ? null : getter.getValue(owner);
    }
  }

  /** Kotlin's tuples are plain data classes, whose equals fails for an array in them. */
  private static final Pattern PLATFORM =
      Pattern.compile("(javax?|jdk|sun|scala|kotlin)\\.(?!Pair$|Triple$).*");

  static final SerializationConfig CONFIG = new ObjectMapper().getSerializationConfig();
  private static final AnnotationIntrospector ANNOTATIONS = CONFIG.getAnnotationIntrospector();

  private static final List<Object> NOTHING =
      List.of(
          false,
          '\0',
          "",
          Optional.empty(),
          OptionalInt.empty(),
          OptionalLong.empty(),
          OptionalDouble.empty());

  static final ClassValue<CborFields> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected CborFields computeValue(Class<?> type) {
          boolean isOpaque = isOfPlatform(type) || Enum.class.isAssignableFrom(type);
          boolean hasEquals =
              Stream.of(type.getMethods())
                  .anyMatch(
                      it ->
                          it.getName().equals("equals") && it.getDeclaringClass() != Object.class);
          return isOpaque
              ? new CborFields(List.of(), List.of(), List.of(), true, hasEquals)
              : find(type, hasEquals);
        }
      };

  private static boolean isOfPlatform(Class<?> type) {
    return PLATFORM.matcher(type.getName()).matches();
  }

  private static CborFields find(Class<?> type, boolean hasEquals) {
    AnnotatedClass owner = AnnotatedClassResolver.resolve(CONFIG, CONFIG.constructType(type), null);
    List<Field> fields = new ArrayList<>();
    List<Field> dropped = new ArrayList<>();
    List<Field> ignored = new ArrayList<>();
    for (AnnotatedField field : owner.fields()) {
      String name = field.getName();
      String property = type.isRecord() ? name : name.replaceFirst("^(_|m(?=[A-Z]))", "");
      // The getters of a record are ordinary methods, which do not speak for its components.
      String either = "(" + Pattern.quote(name) + "|" + Pattern.quote(property) + ")";
      String names = (type.isRecord() ? "" : "(?i)(get|is|set)") + either;
      List<AnnotatedMember> members = new ArrayList<>(List.of(field));
      AnnotatedMethod getter = null;
      for (AnnotatedMethod method : owner.memberMethods()) {
        if (method.getName().equals(field.getName()) || method.getName().matches(names)) {
          members.add(method);
          boolean gets = method.getName().matches(names) && method.getParameterCount() == 0;
          getter =
              gets && method.isPublic() && method.getAnnotated().trySetAccessible()
                  ? method
                  : getter;
        }
      }
      if (!holdsData(field) || members.stream().anyMatch(CborFields::isBackReference)) {
        continue;
      }
      if (drops(owner, field)) {
        dropped.add(new Field(field, null, false));
      } else if (omits(owner, field)
          || field.getRawType().isAnnotationPresent(JsonIgnoreType.class)
          || members.stream().anyMatch(CborFields::isIgnored)) {
        ignored.add(new Field(field, null, false));
      } else if (members.stream().anyMatch(it -> hasAccess(it, Access.READ_ONLY))) {
        fields.add(new Field(field, getter, true));
      } else {
        boolean isNamed = members.stream().anyMatch(it -> it.hasAnnotation(JsonProperty.class));
        boolean isDetected =
            (getter != null && property.equals(name))
                || CONFIG.getDefaultVisibilityChecker(type, owner).isFieldVisible(field);
        fields.add(new Field(field, getter, isNamed || isDetected));
      }
    }
    return new CborFields(
        List.copyOf(fields), List.copyOf(dropped), List.copyOf(ignored), false, hasEquals);
  }

  List<Field> withHidden() {
    return Stream.of(all, dropped, ignored).flatMap(List::stream).toList();
  }

  /** Tells whether a value is more than null, zero, false or empty. */
  static boolean holdsValue(@Nullable Object value) {
    if (value instanceof Number number) {
      return number.doubleValue() != 0;
    } else if (value instanceof Collection<?> all) {
      return !all.isEmpty();
    } else if (value instanceof Map<?, ?> map) {
      return !map.isEmpty();
    }
    return value != null && !NOTHING.contains(value);
  }

  /** Compilers and agents mark the fields that they add with a dollar sign. */
  private static boolean holdsData(AnnotatedField field) {
    return !field.isTransient()
        && !field.getName().contains("$")
        && !isOfPlatform(field.getDeclaringClass())
        && field.getAnnotated().trySetAccessible();
  }

  private static boolean isIgnored(AnnotatedMember member) {
    return ANNOTATIONS.hasIgnoreMarker(member) || hasAccess(member, Access.WRITE_ONLY);
  }

  private static boolean hasAccess(AnnotatedMember member, Access access) {
    return ANNOTATIONS.findPropertyAccess(member) == access;
  }

  private static boolean isBackReference(AnnotatedMember member) {
    return member.hasAnnotation(JsonBackReference.class);
  }

  static String storedName(AnnotatedField field) {
    JsonProperty named = field.getAnnotation(JsonProperty.class);
    return named == null || named.value().isEmpty() ? field.getName() : named.value();
  }

  /** Tells whether a class, or the field that holds a value, excludes a field by its name. */
  static boolean omits(Annotated holder, AnnotatedField field) {
    Set<String> included = ANNOTATIONS.findPropertyInclusionByName(CONFIG, holder).getIncluded();
    return isListed(holder, field) || (included != null && !included.contains(storedName(field)));
  }

  /** A list that allows getters or setters only limits the web, and does not give a value up. */
  static boolean drops(Annotated holder, AnnotatedField field) {
    var list = ANNOTATIONS.findPropertyIgnoralByName(CONFIG, holder);
    return isListed(holder, field) && !list.getAllowGetters() && !list.getAllowSetters();
  }

  private static boolean isListed(Annotated holder, AnnotatedField field) {
    Set<String> listed = ANNOTATIONS.findPropertyIgnoralByName(CONFIG, holder).getIgnored();
    return listed.contains(storedName(field))
        || (holder.hasAnnotation(JsonNaming.class)
            && listed.stream()
                .anyMatch(it -> it.replaceAll("[-_.]", "").equalsIgnoreCase(field.getName())));
  }
}
