package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.Principal;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.WebReply;
import org.raftactors.spring.Tally.Add;
import org.raftactors.spring.Tally.Sum;
import org.raftactors.state.StateStore;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.access.intercept.AuthorizationFilter;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.support.AnnotationConfigWebApplicationContext;
import org.springframework.web.filter.ShallowEtagHeaderFilter;
import org.springframework.web.servlet.AsyncHandlerInterceptor;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** An application with sessions, filters of its own, and a second dispatcher servlet. */
@Tag("long")
@RaftTest(
    classes = {SecondPassTest.WithSessions.class, SecondPassTest.Routes.class},
    properties = {"server.address=127.0.0.1", "spring.security.user.password=secret"})
class SecondPassTest {

  private static final String[] USER = {"Authorization", "Basic dXNlcjpzZWNyZXQ="};
  private static final ThreadLocal<String> TENANT = new ThreadLocal<>();
  private static final Set<String> REFUSED = ConcurrentHashMap.newKeySet();

  @EnableAutoConfiguration
  static final class WithSessions implements WebMvcConfigurer, AsyncHandlerInterceptor {
    @Bean
    RaftApplication<Add, String, Sum> application(StateStore store) {
      return RaftApplication.of(Tally.CODECS, store.recording(new Tally.Machine()));
    }

    @Bean
    SecurityFilterChain chain(HttpSecurity http) throws Exception {
      Filter tenant = WithSessions::withTenant;
      return http.csrf(it -> it.disable())
          .httpBasic(it -> it.securityContextRepository(new HttpSessionSecurityContextRepository()))
          .sessionManagement(it -> it.sessionCreationPolicy(SessionCreationPolicy.IF_REQUIRED))
          .addFilterBefore(tenant, AuthorizationFilter.class)
          // This filter holds back each body, and sends it in the second pass.
          .addFilterBefore(new ShallowEtagHeaderFilter(), AuthorizationFilter.class)
          .authorizeHttpRequests(
              it ->
                  it.requestMatchers(request -> request.getRequestURI().equals("/page/closed"))
                      .denyAll()
                      .requestMatchers(request -> request.getRequestURI().equals("/error"))
                      .permitAll()
                      .anyRequest()
                      .authenticated())
          .build();
    }

    private static void withTenant(
        ServletRequest request, ServletResponse response, FilterChain chain)
        throws IOException, ServletException {
      if (admits("filter", (HttpServletRequest) request, response)) {
        TENANT.set("acme");
        try {
          chain.doFilter(request, response);
        } finally {
          TENANT.remove();
        }
      }
    }

    /** Refuses one second pass of the route with this name, by a forward to a page. */
    private static boolean admits(String name, HttpServletRequest request, ServletResponse response)
        throws IOException, ServletException {
      if (request.getDispatcherType() == DispatcherType.ASYNC
          && request.getRequestURI().endsWith(name)
          && REFUSED.add(name)) {
        request.getRequestDispatcher("/page/sorry").forward(request, response);
        return false;
      }
      return true;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object any)
        throws IOException, ServletException {
      return admits("interceptor", request, response);
    }

    @Override
    public void afterConcurrentHandlingStarted(
        HttpServletRequest request, HttpServletResponse response, Object any) {
      if (request.getRequestURI().endsWith("logout")) {
        request.getSession().invalidate();
      }
    }

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
      registry.addInterceptor(this).order(-1);
    }

    @Bean
    ServletRegistrationBean<DispatcherServlet> secondServlet() {
      var child = new AnnotationConfigWebApplicationContext();
      child.register(Child.class, ChildRoutes.class);
      var servlet = new ServletRegistrationBean<>(new DispatcherServlet(child), "/child/*");
      servlet.setName("second");
      return servlet;
    }
  }

  @EnableWebMvc
  static final class Child {}

  @RestController
  record ChildRoutes(Routes routes) {
    @PostMapping("/own")
    Object own() {
      return routes.write("child");
    }
  }

  @RestController
  record Routes(RaftHttp<Add, String, Sum> raft) {
    @PostMapping("/write/{name}")
    CompletionStage<WebReply> write(@PathVariable("name") String name) {
      return raft.writeRepeatable(new Add(name, 1), RaftHttp::ok);
    }

    @PostMapping("/read/logout")
    Object read() {
      return raft.read("nobody");
    }

    @PostMapping("/denied")
    Object denied() {
      return failing(new AccessDeniedException("The caller is not the owner."));
    }

    @PostMapping("/tenant")
    Object tenant() {
      return failing(new UnsupportedOperationException());
    }

    private Object failing(RuntimeException failure) {
      return write("failing")
          .thenRun(
              () -> {
                throw failure;
              });
    }

    @ExceptionHandler(UnsupportedOperationException.class)
    String nameTenant() {
      return "tenant " + TENANT.get();
    }

    @PostMapping("/forward/{page}")
    Object forward(@PathVariable("page") String page) {
      return write("forward").thenApply(any -> new ModelAndView("forward:/page/" + page));
    }

    @PostMapping("/forward-without-node")
    CompletionStage<ModelAndView> forwardWithoutNode() {
      return CompletableFuture.completedFuture(new ModelAndView("forward:/page/open"));
    }

    @PostMapping("/page/{any}")
    String page(Principal user) {
      return "page of " + user.getName();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/write/plain, 200 {\"sum\":1}",
    "/write/filter, 200 {\"sum\":1}",
    "/write/interceptor, 200 {\"sum\":1}",
    "/write/logout, 200 {\"sum\":1}",
    "/child/own, 200 {\"sum\":1}",
    "/tenant, 200 tenant acme",
    "/forward/closed, 403",
    "/denied, 403",
    "/read/logout, 401"
  })
  void secondPass_differsOnlyInThatAWriteIsNotRefused(
      String path, String expected, @Autowired ApplicationContext context) {
    assertThat(Tally.answer(context, path, "", USER)).startsWith(expected);
  }

  /** With Spring Boot 4, the filter that holds back bodies loses that of any forward. */
  @Test
  void forwardAfterAWrite_isAnsweredAsWithoutTheNode(@Autowired ApplicationContext context) {
    assertThat(Tally.answer(context, "/forward/open", "", USER))
        .isIn("200 page of user", "200 ")
        .isEqualTo(Tally.answer(context, "/forward-without-node", "", USER));
  }

  @Test
  void userWhoseSessionEndsDuringAWrite_getsNoNewOne(@Autowired ApplicationContext context) {
    var answer = Tally.send(context, "/write/early-logout", "", USER).join();

    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.headers().allValues("Set-Cookie"))
        .isNotEmpty()
        .allMatch(it -> Tally.answer(context, "/page/open", "", "Cookie", it).startsWith("401"));
  }
}
