package org.raftactors.spring;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Keeps an application's JSON from changing to the library's Jackson 2. Spring prefers that to Gson
 * and JSON-B, and it shows fields that they hide. The class path does not tell who has brought a
 * jar, so the application must name its choice wherever Spring would choose by the class path.
 */
final class JsonChoice implements BeanFactoryPostProcessor {

  private record Library(String setting, String type, String converter) {}

  static final String CONVERTER = "mappingJackson2HttpMessageConverter";
  static final String OF_BOOT_3 = "org.springframework.boot.autoconfigure.http.";

  private static final String SETTING = "spring.http.converters.preferred-json-mapper";
  private static final String FORMER_SETTING = "spring.mvc.converters.preferred-json-mapper";
  private static final String JSON = "org.springframework.http.converter.json.";
  private static final List<Library> OTHERS =
      List.of(
          new Library("gson", "com.google.gson.Gson", JSON + "GsonHttpMessageConverter"),
          new Library("jsonb", "jakarta.json.bind.Jsonb", JSON + "JsonbHttpMessageConverter"));

  /** Spring Boot 4 takes Jackson 2 only with a module that the library does not bring. */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    if (beans.containsBeanDefinition(CONVERTER)
        && String.valueOf(beans.getBeanDefinition(CONVERTER).getFactoryBeanName())
            .startsWith(OF_BOOT_3)) {
      var unused = chosenOther(beans);
    }
  }

  /**
   * Returns what replaces a converter that Spring MVC has found on the class path. With
   * {@code @EnableWebMvc}, those are its only converters, whatever Spring Boot's setting says.
   */
  static Object insteadOf(Object found, ConfigurableListableBeanFactory beans) {
    if (!found.getClass().getName().equals(JSON + "MappingJackson2HttpMessageConverter")
        || beans.getBeanNamesForType(found.getClass()).length > 0) {
      return found;
    }
    return chosenOther(beans)
        .map(other -> ClassUtils.resolveClassName(other.converter(), beans.getBeanClassLoader()))
        .<Object>map(BeanUtils::instantiateClass)
        .orElse(found);
  }

  /** Refuses the start if there is a choice, and the application has not made it. */
  private static Optional<Library> chosenOther(ConfigurableListableBeanFactory beans) {
    String choice = choice(beans.getBean("environment", Environment.class));
    List<Library> present =
        OTHERS.stream()
            .filter(other -> ClassUtils.isPresent(other.type(), beans.getBeanClassLoader()))
            .toList();
    if (choice == null && !present.isEmpty()) {
      String rule =
          "the class path has %s beside Jackson, which Raft Actors brings and which shows other"
              + " fields. Set %s to '%s' or 'jackson', whichever has written your JSON so far";
      Library other = present.getFirst();
      throw new StartFailure(
          new IllegalStateException(rule.formatted(other.type(), SETTING, other.setting())), false);
    }
    return present.stream().filter(other -> other.setting().equalsIgnoreCase(choice)).findFirst();
  }

  private static @Nullable String choice(Environment settings) {
    return settings.getProperty(settings.containsProperty(SETTING) ? SETTING : FORMER_SETTING);
  }
}
