package org.raftactors.spring;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.security.config.annotation.web.builders.WebSecurity;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolderStrategy;
import org.springframework.security.web.DefaultSecurityFilterChain;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.security.web.context.RequestAttributeSecurityContextRepository;
import org.springframework.security.web.context.SecurityContextHolderFilter;
import org.springframework.security.web.context.SecurityContextRepository;
import org.springframework.web.filter.CompositeFilter;
import org.springframework.web.servlet.AsyncHandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Keeps Spring Security from refusing the {@linkplain SecondPass answer to a write}. That pass gets
 * a chain which restores the user of the first pass, and ignores the refusals of the application's
 * filters. Every other pass gets the application's chains. These find the user again if the route
 * uses the node, because most filters for tokens run only once and store nothing.
 */
@ConditionalOnClass({WebSecurity.class, SecurityFilterChain.class, WebMvcConfigurer.class})
final class SecondPassSecurity
    implements BeanPostProcessor, WebMvcConfigurer, AsyncHandlerInterceptor {

  private final SecurityContextRepository forApplication =
      new RequestAttributeSecurityContextRepository();
  private final SecurityContextRepository forWrites =
      new RequestAttributeSecurityContextRepository(SecondPassSecurity.class.getName());
  private final SecurityContextRepository sessions = new HttpSessionSecurityContextRepository();
  private final ObjectProvider<SecurityContextHolderStrategy> holders;
  private final ObjectProvider<SecurityFilterChain> chains;

  SecondPassSecurity(
      ObjectProvider<SecurityContextHolderStrategy> holders,
      ObjectProvider<SecurityFilterChain> chains) {
    this.chains = chains;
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
    return new DefaultSecurityFilterChain(SecondPass::answersWrite, restoring, this::runOwnFilters);
  }

  /** They may prepare the thread, translate the route's failure, or send a body that they hold. */
  private void runOwnFilters(ServletRequest request, ServletResponse response, FilterChain rest)
      throws IOException, ServletException {
    var own = chains.orderedStream().filter(it -> it.matches((HttpServletRequest) request));
    var filters = own.findFirst().stream().flatMap(it -> it.getFilters().stream());
    var all = new CompositeFilter();
    all.setFilters(filters.map(Admitting::new).toList());
    all.doFilter(request, response, rest);
  }

  /** Passes the request on if one filter does not. */
  private record Admitting(Filter own) implements Filter {
    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain rest)
        throws IOException, ServletException {
      var muted = new MutedResponse(request, (HttpServletResponse) response);
      FilterChain opening =
          (passedRequest, passedResponse) -> {
            muted.open();
            rest.doFilter(passedRequest, passedResponse);
          };
      try {
        own.doFilter(request, muted, opening);
      } catch (IOException | ServletException | RuntimeException failure) {
        if (muted.isOpen()) {
          throw failure;
        }
      }
      if (!muted.isOpen()) {
        opening.doFilter(request, response);
      }
    }
  }

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(this);
  }

  @Override
  public void afterConcurrentHandlingStarted(
      HttpServletRequest request, HttpServletResponse response, Object route) {
    forWrites.saveContext(holder().getContext(), request, response);
    // The user of a session must not outlast it, because a read can wait for a long time.
    if (Replies.isOfNode(request, route) && !sessions.containsContext(request)) {
      forApplication.saveContext(holder().getContext(), request, response);
    }
  }

  private SecurityContextHolderStrategy holder() {
    return holders.getIfUnique(SecurityContextHolder::getContextHolderStrategy);
  }
}
