package org.raftactors.spring;

import java.util.List;
import java.util.Objects;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.WebCallers;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.MethodParameter;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/** The beans of a node whose application has Spring MVC. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(WebMvcConfigurer.class)
@Import({SuccessGuard.class, SecondPass.class, SecondPassSecurity.class})
final class WebBeans implements WebMvcConfigurer, ApplicationListener<ContextClosedEvent> {

  private final ApplicationContext context;
  private final Replies replies = new Replies(SingletonSupplier.of(this::entities));

  WebBeans(ApplicationContext context) {
    this.context = context;
  }

  @Bean
  @ConditionalOnMissingBean(name = "raftHttp")
  <C, Q, R> RaftHttp<C, Q, R> raftHttp(
      @Qualifier("raftClient") RaftClient<C, Q, R> client, RaftSettings settings) {
    int maxRequests = StarterSettings.read(settings.config()).maxRequests();
    return new RaftHttp<>(new WebCallers<>(client, maxRequests));
  }

  @Bean
  BodyAdvice raftBodyAdvice(RaftSettings settings) {
    return new BodyAdvice(StarterSettings.read(settings.config()).maxBodyBytes());
  }

  @Override
  public void addReturnValueHandlers(List<HandlerMethodReturnValueHandler> handlers) {
    handlers.add(replies);
  }

  /** It comes first, because a general handler would answer with a status that misleads callers. */
  @Override
  public void extendHandlerExceptionResolvers(List<HandlerExceptionResolver> resolvers) {
    resolvers.add(0, replies);
  }

  /** This comes before the graceful stop of the web server, which a long wait would hold up. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      context.getBeanProvider(RaftHttp.class).forEach(each -> each.endWaits());
    }
  }

  /** Finds the handler of a {@code ResponseEntity}, whose class differs between versions. */
  private HandlerMethodReturnValueHandler entities() {
    var adapter =
        context.getBean("requestMappingHandlerAdapter", RequestMappingHandlerAdapter.class);
    var sample = ReflectionUtils.findMethod(ResponseEntity.HeadersBuilder.class, "build");
    var returned = new MethodParameter(Objects.requireNonNull(sample), -1);
    return Objects.requireNonNull(adapter.getReturnValueHandlers()).stream()
        .filter(handler -> handler.supportsReturnType(returned))
        .findFirst()
        .orElseThrow();
  }
}
