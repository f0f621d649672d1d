/** Tests clusters whose nodes use TLS. */
package org.raftactors.cluster.scenarios.security;
