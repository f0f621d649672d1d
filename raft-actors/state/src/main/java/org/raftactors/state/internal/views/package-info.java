/** The bytes of a view's terms and entries, which the cluster and the test kit share. */
@InternalApi
@NullMarked
package org.raftactors.state.internal.views;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
