---------------------------- MODULE Replication ----------------------------
(* The ready set of one partition of a replicated resource. There are no clocks and no leases: a fenced broker goes on with its old
   view for as long as it likes, as a token-fenced one without a quorum does. The model follows one write. Other writes could only
   disable steps, so what holds for this one holds for each. Names in (round brackets) are classes.

   Each of these races loses an acknowledged write if Bug switches its rule off:
     CheckedBeforePending      A write is acknowledged between catching up and admission. A follower is required before it is checked.
     EvictionCountsAtOnce      The leader dies during an eviction. A follower stays required until its eviction is committed.
     PendingTimesOut           The controller changes during an admission. An admission ends only when the version has advanced.
     BrokerEpochIgnored        The follower restarts empty during its admission. An admission names the follower's broker epoch.
     VersionIgnored            An admission arrives again after an eviction. A change names the version that it applies to.
     PendingEndsWithOwnership  The lease expires and is renewed during an admission. Admissions belong to the leader epoch.
     AcknowledgedBelowMinimum  The leader's own link is the broken one. No write is acknowledged below the minimum.
     RestoredSetsTrusted       The quorum is restored from a backup. The highest position leads, and the others must catch up.
     DataIdIgnored             An eligible replica returns with an empty disk. A new data id ends its eligibility. *)
EXTENDS Naturals, FiniteSets

CONSTANTS
    MaxVersion,   \* changes of the partition
    MaxRestarts,  \* process starts, of all brokers together
    Bug           \* "none", or the one rule that is switched off

Brokers == 1..3
None == 0

VARIABLES
    state,        \* the partition in the controller's image
    brokerEpoch,
    view,         \* the partition in each broker's image
    has,          \* the brokers whose logs have the write
    written,
    acked,
    report,       \* report[l][f]: the last position that follower f has sent to leader l
    owed,         \* the leaders that admit only a follower with the write: they have acknowledged it, or had it when they began
    pending,      \* pending[l]: the followers whose admission l has proposed at the version of its view
    checked,      \* for a bug only: followers that were found caught up and are not pending yet
    sent          \* admissions on their way; any may arrive late, twice or never

vars == <<state, brokerEpoch, view, has, written, acked, report, owed, pending, checked, sent>>

NoReport == [has |-> FALSE, version |-> 0, brokerEpoch |-> 0]
NoReports == [f \in Brokers |-> NoReport]
Leads(b) == view[b].leader = b
Complete(s) == s.ready \cup s.eligible

(* What a broker uses of the partition. Leaving out the rest merges states that behave alike. *)
Seen(b, s) ==
    IF s.leader = b THEN [s EXCEPT !.eligible = {}]
    ELSE [leader |-> s.leader, epoch |-> IF s.leader = None THEN 0 ELSE s.epoch,
          version |-> IF b \in s.replicas \ s.ready /\ s.leader # None THEN s.version ELSE 0,
          replicas |-> s.replicas \cap {b}, ready |-> {}, eligible |-> {}, min |-> 0]

Init ==
    /\ \E ready \in {{1, 2}, Brokers} :
        state = [leader |-> 1, epoch |-> 1, version |-> 1, replicas |-> Brokers, ready |-> ready, eligible |-> {}, min |-> 2]
    /\ brokerEpoch = [b \in Brokers |-> 0]
    /\ view = [b \in Brokers |-> Seen(b, state)]
    /\ has = {} /\ written = FALSE /\ acked = FALSE /\ owed = {}
    /\ report = [b \in Brokers |-> NoReports]
    /\ pending = [b \in Brokers |-> {}] /\ checked = {} /\ sent = {}

---- \* The controller

(* (EligibleReplicas) While nothing can be acknowledged, a replica that leaves the ready set stays complete. *)
Remembered(next) ==
    LET complete == Complete(state) \cap next.replicas IN
    IF next.leader = None THEN [next EXCEPT !.ready = complete, !.eligible = {}]
    ELSE IF Cardinality(next.ready) < next.min THEN [next EXCEPT !.eligible = complete \ next.ready]
    ELSE [next EXCEPT !.eligible = {}]

Store(next) ==
    /\ state.version < MaxVersion
    /\ state' = [next EXCEPT !.version = state.version + 1]
    /\ sent' = IF Bug = "VersionIgnored" THEN sent ELSE {}   \* they can never be accepted now

Change(next) == Store(Remembered(next))

(* (ChangeReadySets) *)
Accept(m) ==
    /\ m.leader = state.leader /\ m.epoch = state.epoch
    /\ m.version = state.version \/ Bug = "VersionIgnored"
    /\ m.follower \in state.replicas
    /\ m.brokerEpoch = brokerEpoch[m.follower] \/ Bug = "BrokerEpochIgnored"
    /\ Change([state EXCEPT !.ready = @ \cup {m.follower}])
    /\ UNCHANGED <<brokerEpoch, view, has, written, acked, report, owed, pending, checked>>

(* An eviction may be committed at any time. That covers every delay and repetition of its proposal, and the fencing of a follower. *)
Evict(f) ==
    /\ state.leader \notin {None, f} /\ f \in state.ready
    /\ Change([state EXCEPT !.ready = @ \ {f}])
    /\ UNCHANGED <<brokerEpoch, view, has, written, acked, report, owed, pending, checked>>

(* A move of the leadership, a leader that gives up, or a fenced one without a successor. *)
Revoke ==
    /\ state.leader # None
    /\ Change([state EXCEPT !.leader = None])
    /\ UNCHANGED <<brokerEpoch, view, has, written, acked, report, owed, pending, checked>>

(* (PartitionTransitions) A ready or eligible replica is granted. The last leader is fenced in the same batch. *)
Grant(b) ==
    /\ b \in Complete(state) \ {state.leader}
    /\ Change([state EXCEPT !.leader = b, !.epoch = state.version + 1, !.ready = (@ \ {state.leader}) \cup {b}])
    /\ UNCHANGED <<brokerEpoch, view, has, written, acked, report, owed, pending, checked>>

(* The third replica is removed or added again. *)
Move ==
    /\ state.leader \notin {None, 3}
    /\ IF 3 \in state.replicas THEN Change([state EXCEPT !.replicas = @ \ {3}, !.ready = @ \ {3}])
                               ELSE Change([state EXCEPT !.replicas = @ \cup {3}])
    /\ UNCHANGED <<brokerEpoch, view, has, written, acked, report, owed, pending, checked>>

LowerMinimum ==
    /\ state.min = 2 /\ state.eligible # {}
    /\ IF Bug = "EligibleSurvivesLowerMinimum" THEN Store([state EXCEPT !.min = 1]) ELSE Change([state EXCEPT !.min = 1])
    /\ UNCHANGED <<brokerEpoch, view, has, written, acked, report, owed, pending, checked>>

(* (RegisterBroker) A new process that has lost the write, and so has a new data id. One that has lost nothing only has fewer steps. *)
Restart(b) ==
    /\ Cardinality({x \in Brokers : brokerEpoch[x] > 0}) < MaxRestarts /\ brokerEpoch[b] = 0
    /\ b \in has /\ (b \notin state.ready \/ state.leader = None)
    /\ brokerEpoch' = [brokerEpoch EXCEPT ![b] = 1]
    /\ has' = has \ {b}
    /\ IF b \in Complete(state) /\ Bug # "DataIdIgnored"
        THEN Store([state EXCEPT !.ready = @ \ {b}, !.eligible = @ \ {b}])
        ELSE UNCHANGED <<state, sent>>
    /\ view' = [view EXCEPT ![b] = Seen(b, state')]
    /\ report' = [report EXCEPT ![b] = NoReports]
    /\ pending' = [pending EXCEPT ![b] = {}] /\ owed' = owed \ {b}
    /\ UNCHANGED <<written, acked, checked>>

(* (Generation) All leases are over, and the backup has all replicas ready. Only the leader that the operator names stays ready. *)
Restore(b) ==
    /\ acked /\ b \in has /\ state.version = MaxVersion - 1
    /\ Store([state EXCEPT !.leader = b, !.epoch = state.version + 1, !.replicas = Brokers, !.eligible = {},
                           !.ready = IF Bug = "RestoredSetsTrusted" THEN Brokers ELSE {b}])
    /\ view' = [x \in Brokers |-> Seen(x, state')]
    /\ report' = [x \in Brokers |-> NoReports] /\ pending' = [x \in Brokers |-> {}] /\ owed' = {b}
    /\ UNCHANGED <<brokerEpoch, has, written, acked, checked>>

---- \* The brokers

(* The feed skips any number of versions. A replica that is no longer assigned is dropped. *)
Learn(b) ==
    /\ view[b] # Seen(b, state)
    /\ view' = [view EXCEPT ![b] = Seen(b, state)]
    /\ has' = IF b \in state.replicas THEN has ELSE has \ {b}
    /\ pending' = [pending EXCEPT ![b] = {}]
    /\ IF state.leader = b /\ view[b].epoch = state.epoch
        THEN UNCHANGED <<report, owed>>
        ELSE /\ report' = [report EXCEPT ![b] = NoReports]
             /\ owed' = IF state.leader = b /\ b \in has THEN owed \cup {b} ELSE owed \ {b}
    /\ UNCHANGED <<state, brokerEpoch, written, acked, checked, sent>>

Write(l) ==
    /\ Leads(l) /\ ~written
    /\ written' = TRUE /\ has' = {l}
    /\ UNCHANGED <<state, brokerEpoch, view, acked, report, owed, pending, checked, sent>>

(* The application: a follower makes its log equal to that of the leader of its own view, and reports its position. *)
Fetch(f) ==
    LET l == view[f].leader IN
    /\ l \notin {None, f} /\ f \in view[f].replicas
    /\ Leads(l) /\ view[l].epoch = view[f].epoch
    /\ has' = IF l \in has THEN has \cup {f} ELSE has \ {f}
    /\ report' = [report EXCEPT ![l][f] = [has |-> l \in has, version |-> view[f].version,
                                           brokerEpoch |-> IF view[f].version = 0 THEN 0 ELSE brokerEpoch[f]]]
    /\ UNCHANGED <<state, brokerEpoch, view, written, acked, owed, pending, checked, sent>>

CaughtUp(l, f) ==
    /\ report[l][f].version = view[l].version \/ (Bug = "OldReportAdmits" /\ report[l][f].version > 0)
    /\ report[l][f].has \/ l \notin owed

(* (ReadyProposals) The follower becomes pending in the step that finds it caught up. *)
Admit(l, f) ==
    /\ Leads(l) /\ f \in view[l].replicas \ view[l].ready
    /\ CaughtUp(l, f) \/ f \in checked
    /\ pending' = [pending EXCEPT ![l] = @ \cup {f}]
    /\ sent' = IF view[l].version # state.version /\ Bug # "VersionIgnored" THEN sent
               ELSE sent \cup {[leader |-> l, epoch |-> view[l].epoch, version |-> view[l].version,
                                follower |-> f, brokerEpoch |-> report[l][f].brokerEpoch]}
    /\ UNCHANGED <<state, brokerEpoch, view, has, written, acked, report, owed, checked>>

(* (ReadySetHandle, PositionTracker) *)
Acknowledge(l) ==
    /\ Leads(l) /\ l \in has
    /\ Cardinality(view[l].ready) >= view[l].min \/ Bug = "AcknowledgedBelowMinimum"
    /\ LET missing == {f \in (view[l].ready \cup pending[l]) \ {l} : ~report[l][f].has} IN
        missing = {} \/ (Bug = "EvictionCountsAtOnce" /\ Cardinality(view[l].ready \ missing) >= view[l].min)
    /\ acked' = TRUE /\ owed' = owed \cup {l}
    /\ UNCHANGED <<state, brokerEpoch, view, has, written, report, pending, checked, sent>>

(* The lease expires and returns at the same epoch: the tracker is new, and the pending admissions stay. *)
Lapse(l) ==
    /\ Leads(l) /\ pending[l] # {}
    /\ report' = [report EXCEPT ![l] = NoReports]
    /\ owed' = IF l \in has THEN owed \cup {l} ELSE owed
    /\ pending' = IF Bug = "PendingEndsWithOwnership" THEN [pending EXCEPT ![l] = {}] ELSE pending
    /\ UNCHANGED <<state, brokerEpoch, view, has, written, acked, checked, sent>>

---- \* Steps that only a bug takes

CheckEarly(l, f) ==
    /\ Bug = "CheckedBeforePending" /\ Leads(l) /\ CaughtUp(l, f)
    /\ checked' = checked \cup {f}
    /\ UNCHANGED <<state, brokerEpoch, view, has, written, acked, report, owed, pending, sent>>

TimeOut(l) ==
    /\ Bug = "PendingTimesOut"
    /\ pending' = [pending EXCEPT ![l] = {}]
    /\ UNCHANGED <<state, brokerEpoch, view, has, written, acked, report, owed, checked, sent>>

Next ==
    \/ Revoke \/ Move \/ LowerMinimum
    \/ \E m \in sent : Accept(m)
    \/ \E b \in Brokers :
        \/ Evict(b) \/ Grant(b) \/ Restore(b) \/ Restart(b)
        \/ Learn(b) \/ Write(b) \/ Fetch(b) \/ Acknowledge(b) \/ Lapse(b) \/ TimeOut(b)
        \/ \E f \in Brokers \ {b} : Admit(b, f) \/ CheckEarly(b, f)

Spec == Init /\ [][Next]_vars

----

(* Invariant 20. Only these replicas are granted. *)
ReadyAndEligibleAreComplete == acked => Complete(state) \subseteq has

(* TLC must find each of these violated, or the invariant might hold because nothing happens. *)
NeverAcknowledgedByASuccessor == ~(acked /\ state.leader \notin {None, 1} /\ state.leader \in owed)
NeverAcknowledgedWithoutOne == ~(acked /\ has # Brokers /\ state.replicas = Brokers /\ state.version > 1)
NeverGrantedToAnEligible == [][~(acked /\ state'.leader \in state.eligible)]_vars

=============================================================================
