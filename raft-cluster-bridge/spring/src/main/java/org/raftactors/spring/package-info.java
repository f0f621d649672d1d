/**
 * Runs a node in a Spring Boot application. The application defines a bean of the type {@link
 * org.raftactors.cluster.RaftApplication}, and its controllers use {@link
 * org.raftactors.spring.RaftHttp}.
 *
 * <p>One jar serves Spring Boot 3.5 and 4. So this package uses neither Actuator, whose classes
 * have moved, nor the application's JSON mapper.
 */
@NullMarked
package org.raftactors.spring;

import org.jspecify.annotations.NullMarked;
