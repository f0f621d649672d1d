package org.raftactors.spring;

import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Undoes what frameworks do when they find the library's Jackson on the class path. It is apart
 * from {@link RaftAutoConfiguration}, because it is also needed where that is excluded.
 */
@AutoConfiguration
final class ClassPathAutoConfiguration {

  /**
   * Spring MVC adds a converter for CBOR whose mapper lacks the application's settings, and so
   * shows hidden fields. This runs first, so that the application's configurers can add their own.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(WebMvcConfigurer.class)
  @Order(Ordered.HIGHEST_PRECEDENCE)
  static final class WithoutCbor implements WebMvcConfigurer {

    private final ObjectProvider<HttpMessageConverter<?>> beans;

    WithoutCbor(ObjectProvider<HttpMessageConverter<?>> beans) {
      this.beans = beans;
    }

    @Override
    public void extendMessageConverters(List<HttpMessageConverter<?>> converters) {
      converters.removeIf(
          each ->
              each.getClass().getSimpleName().equals("MappingJackson2CborHttpMessageConverter")
                  && beans.stream().noneMatch(each::equals));
    }
  }

  /**
   * Hibernate prefers Jackson 2 to Jackson 3 for JSON columns. The two missing classes would show
   * that the application has Jackson 2 anyway, from Spring Boot or from a library for OpenAPI.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {
        "org.hibernate.type.format.jackson.Jackson3JsonFormatMapper",
        "tools.jackson.databind.ObjectMapper"
      })
  @ConditionalOnMissingClass({
    "org.springframework.boot.jackson2.autoconfigure.Jackson2AutoConfiguration",
    "com.fasterxml.jackson.dataformat.yaml.YAMLFactory"
  })
  @PropertySource("classpath:org/raftactors/spring/hibernate.properties")
  static final class HibernateWithJackson3 {}
}
