package org.raftactors.examples.billing;

import java.io.IOException;
import org.raftactors.examples.billing.Protocol.Charge;
import org.raftactors.examples.billing.Protocol.Outcome;
import org.raftactors.examples.billing.Protocol.Settle;

/**
 * The payment provider. Its first answer for a reference is final. Without one, a method throws. It
 * may forget a reference as an idempotency key, but must still find the charge by that reference.
 */
public interface Payments {

  /** Charges the card, unless the reference already has an answer. */
  Outcome charge(Charge charge) throws IOException, InterruptedException;

  /**
   * Tells whether a reference was paid, and otherwise closes it. Only asking would not be enough,
   * because a charge that is still under way could succeed after the answer.
   */
  Outcome settle(Settle settle) throws IOException, InterruptedException;
}
