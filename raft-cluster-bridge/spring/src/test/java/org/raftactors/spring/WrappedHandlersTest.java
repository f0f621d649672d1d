package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.web.method.support.HandlerMethodReturnValueHandlerComposite;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

@Tag("long")
@RaftTest(
    classes = {Tally.class, WrappedHandlersTest.Wrapper.class},
    properties = {"server.address=127.0.0.1", "raft-actors.node.client.exactly-once.deadline=3m"})
class WrappedHandlersTest {

  /** Replaces all handlers of return values by one, as Spring HATEOAS does. */
  static final class Wrapper implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof RequestMappingHandlerAdapter adapter) {
        var all = new HandlerMethodReturnValueHandlerComposite();
        adapter.setReturnValueHandlers(List.of(all.addHandlers(adapter.getReturnValueHandlers())));
      }
      return bean;
    }
  }

  @Test
  void reply_keepsItsStatusAndBody(@Autowired ApplicationContext context) {
    String id = "Idempotency-Key";
    assertThat(Tally.answer(context, "/add", "{\"name\":\"a\",\"by\":0}", id, "1"))
        .startsWith("503 ");
    assertThat(Tally.answer(context, "/add", "{\"name\":\"a\",\"by\":1}", id, "2"))
        .isEqualTo("200 {\"sum\":1}");
  }
}
