package org.raftactors.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.codec.CodecConfigurer;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Undoes what frameworks do when they find the library's Jackson on the class path. It is apart
 * from {@link RaftAutoConfiguration}, because it is also needed where that is excluded.
 */
@AutoConfiguration
@Import({JsonColumns.class, JsonChoice.class})
final class ClassPathAutoConfiguration {

  /**
   * Spring MVC adds a converter for CBOR whose mapper lacks the application's settings, and so
   * shows hidden fields. This runs first, so that the application's configurers can add their own.
   * A converter for JSON that Spring has found likewise follows the {@link JsonChoice}.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(WebMvcConfigurer.class)
  @Order(Ordered.HIGHEST_PRECEDENCE)
  static final class WithoutCbor implements WebMvcConfigurer {

    private final ObjectProvider<HttpMessageConverter<?>> beans;
    private final ConfigurableListableBeanFactory factory;

    WithoutCbor(
        ObjectProvider<HttpMessageConverter<?>> beans, ConfigurableListableBeanFactory factory) {
      this.beans = beans;
      this.factory = factory;
    }

    @Override
    public void extendMessageConverters(List<HttpMessageConverter<?>> converters) {
      boolean areFromTheClassPath =
          converters.removeIf(
              each ->
                  each.getClass().getSimpleName().equals("MappingJackson2CborHttpMessageConverter")
                      && beans.stream().noneMatch(each::equals));
      if (areFromTheClassPath) {
        converters.replaceAll(
            each -> (HttpMessageConverter<?>) JsonChoice.insteadOf(each, factory));
      }
    }
  }

  /**
   * Since Spring 7, WebFlux adds such codecs, too. They cannot be removed, so codecs that take no
   * type replace them. With the CBOR of Jackson 3, the codecs are the application's own.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ServerCodecConfigurer.class)
  @ConditionalOnMissingClass("tools.jackson.dataformat.cbor.CBORMapper")
  static final class WithoutReactiveCbor implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof ServerCodecConfigurer codecs) {
        ReflectionUtils.doWithLocalMethods(
            CodecConfigurer.DefaultCodecs.class,
            setter -> {
              if (setter.getName().startsWith("jacksonCbor")) {
                Class<?>[] types = setter.getParameterTypes();
                Object none =
                    Proxy.newProxyInstance(types[0].getClassLoader(), types, this::refuse);
                ReflectionUtils.invokeMethod(setter, codecs.defaultCodecs(), none);
              }
            });
      }
      return bean;
    }

    /** Spring asks a codec for its media types, and whether it takes a value, before any use. */
    private @Nullable Object refuse(Object codec, Method method, Object[] arguments) {
      if (method.getDeclaringClass() == Object.class) {
        return ReflectionUtils.invokeMethod(method, this, arguments);
      }
      return method.getReturnType() == List.class ? List.of() : false;
    }
  }
}
