/**
 * Holds the layers of this module, which are not part of the API. From the bottom up, they are
 * {@code core}, {@code support}, {@code network}, {@code commands}, {@code actor} and {@code
 * offline}. A layer may use itself, the layers below it, and the API in {@code org.raftactors}.
 * Only {@code core} does not use the API. The API may use every layer. {@code ArchitectureTest}
 * checks this order.
 *
 * <p>Some packages of a layer lie directly below {@code org.raftactors}, because users' programs or
 * settings name their classes, and these names must not change:
 *
 * <ul>
 *   <li>{@code core} is a layer of its own, and has types of the API.
 *   <li>{@code codec}, {@code monitoring} and {@code security} belong to {@code support}. Settings
 *       name the serializers in {@code codec}, and the other two have types of the API.
 *   <li>{@code backup} and {@code snapshot} belong to {@code commands}, and have types of the API.
 *   <li>{@code inspect} belongs to {@code offline}, and has types of the API.
 * </ul>
 *
 * <p>The package {@code testkit} belongs to no layer. It may use them all, and none of them uses
 * it.
 */
@InternalApi
@NullMarked
package org.raftactors.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
