package org.raftactors.cluster.nodesim.calls;

import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The faults of the {@link Provider}. Each strikes a part of the attempts, or all of them. */
public enum ProviderFault implements Action {
  /** An attempt throws, and has no effect. */
  PROVIDER_FAILS,
  /** An attempt gets no answer. Its thread may ignore the interrupt until the fault ends. */
  PROVIDER_HANGS,
  /** The answer takes seconds. A thread ignores its interrupt, and returns the answer. */
  PROVIDER_ANSWERS_LATE,
  /** An attempt has its effect, and then throws. */
  PROVIDER_LOSES_ANSWERS,
  /** An attempt gets no answer, and its handler makes an outcome of the interrupt. */
  HANDLER_ANSWERS_INTERRUPTS;

  @Override
  public boolean perform(Occasion on) {
    int percent = on.random().nextBoolean() ? 100 : on.random().nextInt(10, 90);
    on.say(name() + " in " + percent + " % of the attempts");
    on.endsWith(name() + " ends", on.site().part(Provider.class).suffer(this, percent));
    return true;
  }
}
