package org.raftactors.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Keeps Hibernate from changing to the library's Jackson 2, which it prefers to Jackson 3 for JSON
 * columns. The class path does not tell who has brought a jar. So the application counts as having
 * Jackson 2 of its own if an entity uses it, or if Spring Boot or a library for OpenAPI brings one
 * of the two missing classes.
 */
@ConditionalOnClass(
    name = {
      "org.hibernate.type.format.jackson.Jackson3JsonFormatMapper",
      "tools.jackson.databind.ObjectMapper",
      JsonColumns.ENTITIES
    })
@ConditionalOnMissingClass({
  "org.springframework.boot.jackson2.autoconfigure.Jackson2AutoConfiguration",
  "com.fasterxml.jackson.dataformat.yaml.YAMLFactory"
})
final class JsonColumns implements BeanPostProcessor {

  static final String ENTITIES =
      "org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes";

  private static final String FACTORY =
      "org.springframework.orm.jpa.AbstractEntityManagerFactoryBean";

  /** The other annotations of Jackson 2 are also those of Jackson 3. */
  private static final String JACKSON_2 = "com.fasterxml.jackson.databind.";

  private final ApplicationContext context;
  private final Class<?> factory;

  JsonColumns(ApplicationContext context) {
    this.context = context;
    this.factory = load(FACTORY);
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (factory.isInstance(bean) && entities().noneMatch(JsonColumns::usesJackson2)) {
      Map<String, Object> settings = property(bean, "jpaPropertyMap");
      settings.putIfAbsent("hibernate.type.json_format_mapper", "jackson3");
    }
    return bean;
  }

  private Stream<Class<?>> entities() {
    return context.getBeanProvider(load(ENTITIES)).stream()
        .flatMap(all -> JsonColumns.<List<String>>property(all, "managedClassNames").stream())
        .map(this::load);
  }

  /** Tells whether a class, or one that it holds, has a type or an annotation of Jackson 2. */
  static boolean usesJackson2(Class<?> entity) {
    return usesJackson2(ResolvableType.forClass(entity), new HashSet<>());
  }

  private static boolean usesJackson2(ResolvableType type, Set<Type> seen) {
    Class<?> raw = type.toClass();
    if (!seen.add(type.getType())) {
      return false;
    } else if (raw.isArray()) {
      return usesJackson2(type.getComponentType(), seen);
    }
    try {
      Stream<ResolvableType> parts = raw.getName().startsWith("java.") ? Stream.of() : parts(raw);
      return raw.getName().startsWith(JACKSON_2)
          || Stream.concat(Stream.of(type.getGenerics()), parts)
              .anyMatch(part -> usesJackson2(part, seen));
    } catch (NoClassDefFoundError | TypeNotPresentException optional) {
      return false; // A library's class may name one that is missing. No mapper could store it.
    }
  }

  private static Stream<ResolvableType> parts(Class<?> type) {
    Stream<Class<?>> annotations =
        Stream.<AnnotatedElement[]>of(
                new Class<?>[] {type}, type.getDeclaredFields(), type.getDeclaredMethods())
            .flatMap(Stream::of)
            .flatMap(each -> Stream.of(each.getAnnotations()))
            .<Class<?>>map(each -> each.annotationType())
            .filter(each -> each.getName().startsWith(JACKSON_2));
    Stream<Class<?>> cases = Stream.ofNullable(type.getPermittedSubclasses()).flatMap(Stream::of);
    return Stream.of(
            Stream.concat(annotations, cases).map(ResolvableType::forClass),
            Stream.ofNullable(type.getGenericSuperclass()).map(ResolvableType::forType),
            Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getGenericType)
                .map(ResolvableType::forType))
        .flatMap(each -> each);
  }

  private Class<?> load(String name) {
    return ClassUtils.resolveClassName(name, context.getClassLoader());
  }

  /** The starter is compiled without Spring's support for JPA. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> T property(Object bean, String name) {
    Object value = PropertyAccessorFactory.forBeanPropertyAccess(bean).getPropertyValue(name);
    return (T) Objects.requireNonNull(value);
  }
}
