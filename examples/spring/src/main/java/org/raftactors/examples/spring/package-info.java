/** A node in a Spring Boot application, which owns the shutdown. */
@NullMarked
package org.raftactors.examples.spring;

import org.jspecify.annotations.NullMarked;
