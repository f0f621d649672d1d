package org.raftactors.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.ContextCustomizerFactories;

/**
 * A {@code SpringBootTest} whose node is a cluster of its own, and serves when the test begins. The
 * node and the web server get free ports. The data is in a temporary directory, which is deleted
 * when the context closes. Tests that share a context also share its data.
 *
 * <p>These values override all other settings. The server for operators, the log archive and
 * periodic backups are off, so a test never writes to the places of a real cluster.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@ContextCustomizerFactories(TestNode.class)
public @interface RaftTest {

  /** {@return further settings, each in the form {@code name=value}} */
  @AliasFor(annotation = SpringBootTest.class)
  String[] properties() default {};

  /** {@return the configuration classes, if Spring is not to search for them} */
  @AliasFor(annotation = SpringBootTest.class)
  Class<?>[] classes() default {};
}
