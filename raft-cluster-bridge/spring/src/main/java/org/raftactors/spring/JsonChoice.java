package org.raftactors.spring;

import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Refuses an application whose JSON may have changed to the library's Jackson 2. Spring Boot 3.5
 * prefers that to Gson and JSON-B, and it shows fields that they hide. The class path does not tell
 * who has brought a jar, so the application must name its choice. Spring Boot 4 takes Jackson 2
 * only with a module that the library does not bring.
 */
final class JsonChoice implements BeanFactoryPostProcessor {

  static final String CONVERTER = "mappingJackson2HttpMessageConverter";
  static final String OF_BOOT_3 = "org.springframework.boot.autoconfigure.http.";

  private static final List<String> SETTINGS =
      List.of(
          "spring.http.converters.preferred-json-mapper",
          "spring.mvc.converters.preferred-json-mapper");
  private static final List<Map.Entry<String, String>> OTHER_LIBRARIES =
      List.of(
          Map.entry("gson", "com.google.gson.Gson"), Map.entry("jsonb", "jakarta.json.bind.Jsonb"));

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    if (!beans.containsBeanDefinition(CONVERTER)
        || !String.valueOf(beans.getBeanDefinition(CONVERTER).getFactoryBeanName())
            .startsWith(OF_BOOT_3)
        || SETTINGS.stream()
            .anyMatch(beans.getBean("environment", Environment.class)::containsProperty)) {
      return;
    }
    for (var other : OTHER_LIBRARIES) {
      if (ClassUtils.isPresent(other.getValue(), beans.getBeanClassLoader())) {
        String rule =
            "the class path has %s beside Jackson, which Raft Actors brings and which shows other"
                + " fields. Set %s to '%s' or 'jackson', whichever has written your JSON so far."
                + " @EnableWebMvc ignores that setting, and needs your own converters";
        throw new StartFailure(
            new IllegalStateException(
                rule.formatted(other.getValue(), SETTINGS.getFirst(), other.getKey())),
            false);
      }
    }
  }
}
