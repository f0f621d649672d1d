/**
 * Runs a node in a Spring Boot application. The application defines a bean of the type {@link
 * org.raftactors.cluster.RaftApplication}, and its controllers use {@link
 * org.raftactors.spring.RaftHttp}.
 *
 * <p>The starter brings Jackson 2 with CBOR, which frameworks find on the class path:
 *
 * <ul>
 *   <li>Spring MVC and WebFlux still do not answer in CBOR, because that mapper would lack your
 *       settings and show hidden fields. To serve CBOR, declare a {@code
 *       MappingJackson2CborHttpMessageConverter} bean. With WebFlux, register your codecs in {@code
 *       customCodecs()}, or add the CBOR of Jackson 3.
 *   <li>With Spring Boot 4, Hibernate keeps Jackson 3 for JSON columns. It keeps Jackson 2 if you
 *       have {@code spring-boot-jackson2} or Jackson 2's YAML, or if an entity holds a type or an
 *       annotation of {@code com.fasterxml.jackson.databind}.
 *   <li>Spring prefers Jackson 2 to Gson and JSON-B, whose annotations it ignores. Where it would
 *       choose, the start is refused until you name your library in {@code
 *       spring.http.converters.preferred-json-mapper}. Give a {@code RestClient} or {@code
 *       RestTemplate} that you make yourself its converters.
 *   <li>Spring's HTTP clients can read CBOR. Only {@code RestTemplate} adds it to the header {@code
 *       Accept}, so set that header yourself if a server prefers CBOR.
 * </ul>
 *
 * <p>One jar serves Spring Boot 3.5 and 4. So this package uses neither Actuator, whose classes
 * have moved, nor the application's JSON mapper.
 */
@NullMarked
package org.raftactors.spring;

import org.jspecify.annotations.NullMarked;
