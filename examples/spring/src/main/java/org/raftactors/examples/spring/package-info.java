/** A service that uses the starter for Spring Boot. */
@NullMarked
package org.raftactors.examples.spring;

import org.jspecify.annotations.NullMarked;
