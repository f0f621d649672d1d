/**
 * Sets up Jackson for {@link org.raftactors.CborCodec}, and keeps the codec's rule.
 *
 * <p><em>A value is stored only if it comes back the same.</em> {@link CborComparison} compares it
 * with its decoded copy, unless {@link CborTypeCheck} finds that its class cannot change a value.
 * Nothing compares snapshots, or the rows and results of a state machine without recording. So a
 * class that is sure to lose data is also refused by its type.
 *
 * <p><em>A value is read only if nothing is lost.</em> {@link CborExactReader} puts a {@link
 * CborGuard} wherever Jackson could convert or skip a stored item. It does not encode each value
 * again to compare the bytes. That would slow every reading down, and would refuse old values that
 * the application's own constructors, creators and aliases change on purpose.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.codec.cbor;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
