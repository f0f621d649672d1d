package org.raftactors.spring;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.security.config.annotation.web.builders.WebSecurity;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolderStrategy;
import org.springframework.security.web.DefaultSecurityFilterChain;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.context.RequestAttributeSecurityContextRepository;
import org.springframework.security.web.context.SecurityContextHolderFilter;
import org.springframework.security.web.context.SecurityContextRepository;
import org.springframework.web.servlet.AsyncHandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Keeps Spring Security from refusing the {@linkplain SecondPass answer to a write}. That pass gets
 * a chain which only restores the user of the first pass. Every other pass gets the application's
 * chains. These find the user again if the request has used {@link RaftHttp}, because most filters
 * for tokens run only once and store nothing.
 */
@ConditionalOnClass({WebSecurity.class, SecurityFilterChain.class, WebMvcConfigurer.class})
final class SecondPassSecurity
    implements BeanPostProcessor, WebMvcConfigurer, AsyncHandlerInterceptor {

  private final SecurityContextRepository forApplication =
      new RequestAttributeSecurityContextRepository();
  private final SecurityContextRepository forWrites =
      new RequestAttributeSecurityContextRepository(SecondPassSecurity.class.getName());
  private final ObjectProvider<SecurityContextHolderStrategy> holders;

  SecondPassSecurity(ObjectProvider<SecurityContextHolderStrategy> holders) {
    this.holders = holders;
  }

  /**
   * Puts the chain before those of the application. As a bean, it would switch off the chain with
   * which Spring Boot protects an application that has none.
   */
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof WebSecurity security) {
      security.addSecurityFilterChainBuilder(this::chain);
    }
    return bean;
  }

  private SecurityFilterChain chain() {
    var restoring = new SecurityContextHolderFilter(forWrites);
    restoring.setSecurityContextHolderStrategy(holder());
    return new DefaultSecurityFilterChain(SecondPass::answersWrite, restoring);
  }

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(this);
  }

  @Override
  public void afterConcurrentHandlingStarted(
      HttpServletRequest request, HttpServletResponse response, Object route) {
    forWrites.saveContext(holder().getContext(), request, response);
    if (request.getAttribute(Requests.REQUEST) != null) {
      forApplication.saveContext(holder().getContext(), request, response);
    }
  }

  private SecurityContextHolderStrategy holder() {
    return holders.getIfUnique(SecurityContextHolder::getContextHolderStrategy);
  }
}
