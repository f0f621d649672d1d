package org.raftactors.spring;

import org.apache.pekko.annotation.InternalApi;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Makes the beans of a node, and starts the node with the application's {@code RaftApplication} and
 * all its {@code NamedApplication} and {@code RaftView} beans.
 *
 * <p>A bean of the application replaces the {@link RaftSettings}, {@code ActorSystem}, {@code
 * RaftNode}, {@code StateStore} or {@code RaftMetrics} by its type. The main application's {@code
 * RaftClient} and {@link RaftHttp} are replaced by their names, {@code raftClient} and {@code
 * raftHttp}, because each named application can have further beans of these types.
 */
@AutoConfiguration
@Import({NodeBeans.class, WebBeans.class})
@InternalApi
public final class RaftAutoConfiguration {

  RaftAutoConfiguration() {}
}
