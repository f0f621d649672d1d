package org.raftactors.spring;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.raftactors.spring.Tally.Add;
import org.raftactors.spring.Tally.Sum;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** The ways in which an application without principals learns its caller from a header. */
@Configuration(proxyBeanMethods = false)
@Import(Callers.Routes.class)
class Callers implements WebMvcConfigurer, HandlerInterceptor {

  private static final String USER = "X-User";

  private final ObjectProvider<RaftHttp<Add, String, Sum>> raft;

  Callers(ObjectProvider<RaftHttp<Add, String, Sum>> raft) {
    this.raft = raft;
  }

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(this).addPathPatterns("/callers/interceptor");
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object any) {
    raft.getObject().withCaller(request.getHeader(USER));
    return true;
  }

  @Bean
  Filter namesTooEarly() {
    return (request, response, chain) -> {
      var http = (HttpServletRequest) request;
      try {
        if (http.getRequestURI().equals("/callers/filter")) {
          raft.getObject().withCaller(http.getHeader(USER));
        }
      } catch (IllegalStateException e) {
        response.getWriter().append(e.toString()).close();
        return;
      }
      chain.doFilter(request, response);
    };
  }

  /** A generator makes such an interface from a description of the API. */
  interface Api {
    @PostMapping("/callers/inherited")
    Object inherited(@RequestBody Add add, @RequestHeader(USER) String user);
  }

  @RestController
  record Routes(RaftHttp<Add, String, Sum> raft) implements Api {
    @Override
    public Object inherited(Add add, String user) {
      return raft.write(add);
    }

    @PostMapping("/callers/placeholder")
    Object placeholder(@RequestBody Add add, @RequestHeader("${user-header:X-User}") String user) {
      return raft.write(add);
    }

    @PostMapping("/callers/expression")
    Object expression(@RequestBody Add add, @RequestHeader("#{'X-' + 'User'}") String user) {
      return raft.write(add);
    }

    @PostMapping({"/callers/interceptor", "/callers/filter"})
    Object named(@RequestBody Add add) {
      return raft.write(add);
    }

    @PostMapping("/callers/stream")
    Object stream(HttpServletRequest request) throws IOException {
      var steps = raft.withCaller(request.getHeader(USER));
      int bytes = request.getInputStream().readAllBytes().length;
      return steps.write(new Add("named stream", 1 + bytes));
    }
  }
}
