package org.raftactors.spring;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.RaftClient;
import org.raftactors.spring.Tally.Add;
import org.raftactors.spring.Tally.Sum;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.UsernamePasswordAuthenticationFilter;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Guards the routes below {@code /gated} as applications do. Spring Security demands a token. The
 * header {@code Limit} chooses a limit of the rate, which admits each {@code Ticket} once.
 */
@Configuration(proxyBeanMethods = false)
@Import({Gates.Routes.class, Gates.ForeignRoutes.class})
class Gates implements WebMvcConfigurer {

  private final Set<String> usedTickets = ConcurrentHashMap.newKeySet();

  /** The calls that an interceptor behind the limit has got for each ticket. */
  final Map<String, List<String>> calls = new ConcurrentHashMap<>();

  private boolean exceeds(String limit, HttpServletRequest request) {
    return limit.equals(request.getHeader("Limit"))
        && !usedTickets.add(request.getHeader("Ticket"));
  }

  @Bean
  SecurityFilterChain gates(HttpSecurity http) throws Exception {
    Filter limit =
        (request, response, chain) -> {
          if (exceeds("filter", (HttpServletRequest) request)) {
            ((HttpServletResponse) response).setStatus(429);
          } else {
            chain.doFilter(request, response);
          }
        };
    return http.securityMatcher(it -> it.getHeader("Ticket") != null)
        .csrf(it -> it.disable())
        .sessionManagement(it -> it.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
        .addFilterBefore(new Tokens(), UsernamePasswordAuthenticationFilter.class)
        .addFilterAfter(limit, UsernamePasswordAuthenticationFilter.class)
        .authorizeHttpRequests(
            it -> it.requestMatchers("/sums/**").denyAll().anyRequest().authenticated())
        .build();
  }

  /** The common kind of filter, which runs only in the first pass and stores its user nowhere. */
  private static final class Tokens extends OncePerRequestFilter {
    @Override
    protected void doFilterInternal(
        HttpServletRequest request, HttpServletResponse response, FilterChain chain)
        throws ServletException, IOException {
      if ("Bearer good".equals(request.getHeader("Authorization"))) {
        SecurityContextHolder.getContext()
            .setAuthentication(new UsernamePasswordAuthenticationToken("ann", null, List.of()));
      }
      chain.doFilter(request, response);
    }
  }

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(new Limit()).addPathPatterns("/gated/**");
    registry.addInterceptor(new Observer()).addPathPatterns("/gated/**");
  }

  private final class Limit implements HandlerInterceptor {
    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object any)
        throws IOException {
      if (exceeds("exception", request)) {
        throw new ResponseStatusException(HttpStatus.TOO_MANY_REQUESTS);
      } else if (exceeds("error", request)) {
        response.sendError(429);
        return false;
      } else if (exceeds("body", request)) {
        response.setStatus(429);
        response.setHeader("Retry-After", "60");
        response.getWriter().append("Slow down.").close();
        return false;
      }
      return true;
    }
  }

  private final class Observer implements HandlerInterceptor {
    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object any) {
      return callsOf(request).add("begin");
    }

    @Override
    public void afterCompletion(
        HttpServletRequest request,
        HttpServletResponse response,
        Object handler,
        @Nullable Exception failure) {
      callsOf(request).add("end " + response.getStatus());
    }

    private List<String> callsOf(HttpServletRequest request) {
      return calls.computeIfAbsent(request.getHeader("Ticket"), it -> new CopyOnWriteArrayList<>());
    }
  }

  @RestController
  static final class ForeignRoutes {
    @PostMapping("/gated/foreign")
    CompletableFuture<String> foreign() {
      return CompletableFuture.completedFuture("secret");
    }
  }

  @RestController
  @RequestMapping("/gated")
  record Routes(RaftHttp<Add, String, Sum> raft, RaftClient<Add, String, Sum> client) {
    @PostMapping("/write")
    Object write(@RequestBody Add add) {
      return raft.write(add);
    }

    @PostMapping("/later")
    Object later(@RequestBody Add add) {
      var steps = raft.forRequest();
      return steps.read("a").thenComposeAsync(any -> steps.writeRepeatable(add, RaftHttp::ok));
    }

    @PostMapping("/bare")
    Object bare(@RequestBody Add add) {
      return client.propose(add);
    }

    @PostMapping("/mapped")
    Object mapped(@RequestBody Add add) {
      return client.propose(add).thenApply(any -> "proposed");
    }

    @PostMapping("/read")
    Object read() {
      return raft.read("nobody");
    }

    @PostMapping("/forward")
    Object forward(@RequestBody Add add) {
      return raft.write(add).thenApply(any -> new ModelAndView("forward:/sums/a"));
    }

    @PostMapping("/conflict")
    Object conflict(@RequestBody Add add) {
      return raft.write(add).thenRun(() -> fail(new ResponseStatusException(HttpStatus.CONFLICT)));
    }

    @PostMapping("/user")
    Object user(@RequestBody Add add) {
      return raft.write(add).thenRun(() -> fail(new UnsupportedOperationException()));
    }

    private static void fail(RuntimeException failure) {
      throw failure;
    }

    @ExceptionHandler(UnsupportedOperationException.class)
    String name(Principal user) {
      return user.getName();
    }
  }
}
