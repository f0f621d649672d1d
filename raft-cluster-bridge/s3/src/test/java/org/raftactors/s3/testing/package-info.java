/** A real S3 server for the tests of every module. */
@NullMarked
package org.raftactors.s3.testing;

import org.jspecify.annotations.NullMarked;
