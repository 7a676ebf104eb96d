------------------------------ MODULE Ownership ------------------------------
(* Who may act for one partition, and until when: Muster's ownership protocol, small enough for TLC to visit every state.
   README.md says what is left out and why that loses nothing, or what it loses. Names in (round brackets) are classes.

   The voters appear as one majority, which renews a lease until it has applied the withdrawal. Leases.tla has the single voters.

   Time: one Tick is one unit of real time; everything else takes none. A monotonic clock may run wrong by a rate that makes at
   most Drift units in one lease. Only the worst case is kept: broker clocks are slow, so a lease holds for Lease + Drift real
   units after its request was sent; the voters' clocks are right. "A drift margin" is thus Lease + Drift <= Promise.
   Counters count down and stop at 0, so time needs no horizon. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    Brokers, Controllers, NoOne,
    Lease, Drift, Promise,  \* broker.lease.ms, the worst drift and the length of a promise, in units
    MaxOffset,              \* decisions in one history, the first image counted
    MaxTerm,                \* elections, the first counted
    MaxCrashes,             \* of brokers; each may start again
    Transit,                \* TRUE: lease requests and answers take time; FALSE: they take none, or are lost
    Voters,                 \* brokers whose process votes as well
    Forged,                 \* what may be forged of one living process, a subset of the kinds named at Forges; {}: nothing
    Bug                     \* "none", or the one rule that is switched off

VARIABLES
    log,       \* images: log[i] is the image at offset i; Gone where nobody needs it any more
    term,      \* per controller: the term in which it believes to lead; 0 when it knows that it does not
    flight,    \* the leading controller's batch under way, or NoBatch
    stray,     \* a batch that was under way when its controller was deposed and may still reach the log, or NoBatch
    usurped,   \* a batch of a deposed controller has changed an image
    watched,   \* the brokers for which the leading controller has a deadline (BrokerTracks)
    withdrawn, \* the brokers whose lease the log has withdrawn (Leases); such a batch has no offset here, because no broker reads it
    refused,   \*   ... and a majority of the voters has applied that
    promise,   \* units until the last promise to the broker ends (Promises)
    owed,      \* the lowest offset that a majority can name in a renewal: that of the end of the last withdrawal; 0 when reached
    up,        \* the broker's process runs
    start,     \* the number of its process: its incarnation
    applied,   \* the offset of the broker's own image; 0 while it is down
    lease,     \* real units for which its lease holds at the most; 0 when it is over (Lease)
    from,      \* offset from which leadership under this lease may be acted on (usableFromOffset); 0 when reached
    closing,   \* its guard was closed by the image, and an action that began before is still running (OwnershipHandle)
    overdue,   \* units left of the last lease that covers such an action, once the release timeout has passed; else 0
    message,   \* the broker's newest lease request on its way, or the answers on their way back; or Nothing
    acks,      \* <<broker, leader epoch>>: "released", on its way or delivered; may be heard any number of times
    session,   \* what the leading controller saw of the registered process's session: "none" yet, "open", "ended" by the peer
    forger     \* whose signs are forged and how, all the time; or Nothing

roster == <<watched, withdrawn, refused, promise, owed>>
process == <<up, start, applied, lease, from, closing, overdue>>
vars == <<log, term, flight, stray, usurped, roster, process, message, acks, session, forger>>

(* One model value, which is equal to nothing else, stands for all that is absent. *)
Gone == NoOne
NoBatch == NoOne
Nothing == NoOne
LongestLease == Lease + Drift

Max(a, b) == IF a > b THEN a ELSE b
Less(n) == IF n > 0 THEN n - 1 ELSE 0

Offset == Len(log)
Image == log[Offset]
Newest == CHOOSE t \in 1..MaxTerm : /\ \E c \in Controllers : term[c] = t
                                    /\ \A c \in Controllers : term[c] <= t

(* What nobody reads any more is forgotten, so that histories which led to the same present are one state. *)
Trim(entries, offsets) ==
    LET low == CHOOSE i \in 1..Len(entries) :
                   /\ \A b \in Brokers : up[b] => i <= offsets[b]
                   /\ i = Len(entries) \/ \E b \in Brokers : up[b] /\ i = offsets[b]
    IN [i \in 1..Len(entries) |-> IF i < low THEN Gone ELSE entries[i]]

Init ==
    /\ \E b \in Brokers :
           log = << [lead |-> b, releasing |-> NoOne, epoch |-> 1, live |-> Brokers,
                     number |-> [x \in Brokers |-> 1]] >>
    /\ term = [c \in Controllers |-> IF c = CHOOSE x \in Controllers : TRUE THEN 1 ELSE 0]
    /\ flight = NoBatch /\ stray = NoBatch /\ usurped = FALSE
    /\ watched = Brokers /\ withdrawn = {} /\ refused = {}
    /\ promise = [b \in Brokers |-> 0]
    /\ owed = [b \in Brokers |-> 0]
    /\ up = [b \in Brokers |-> TRUE]
    /\ start = [b \in Brokers |-> 1]
    /\ applied = [b \in Brokers |-> 1]
    /\ lease = [b \in Brokers |-> 0]
    /\ from = [b \in Brokers |-> 0]
    /\ closing = [b \in Brokers |-> FALSE]
    /\ overdue = [b \in Brokers |-> 0]
    /\ message = [b \in Brokers |-> Nothing]
    /\ acks = {}
    /\ session = [b \in Brokers |-> "none"]
    /\ forger \in IF Forged = {} THEN {Nothing}
                  ELSE {f \in [who : Brokers, what : Forged] : f.what = "listener" => f.who \in Voters}

-------------------------------------------------------------------------------
(* The log. Raft itself is taken as given: one leader in each term, and only the leader of the newest term commits. *)

(* The batch at the next offset is committed. A fence withdraws the lease, and unfencing ends the withdrawal (Leases.follow). *)
Commits(image) ==
    LET unfenced == image.live \ Image.live
    IN /\ log' = Trim(log \o <<image>>, applied)
       /\ withdrawn' = (withdrawn \cup (Brokers \ image.live)) \ unfenced
       /\ refused' = refused \ unfenced
       /\ owed' = [b \in Brokers |-> IF up[b] /\ b \in unfenced THEN Offset + 1 ELSE owed[b]]
       /\ promise' = promise
       (* What can match nothing any more is forgotten: a stray batch for this offset, acks of an older leader epoch. *)
       /\ stray' = NoBatch
       /\ acks' = {a \in acks : a[2] = image.epoch}

(* ... and the leading controller follows it (BrokerTracks.follow). *)
Take(image) ==
    /\ Commits(image)
    /\ watched' = IF Bug = "UnfencedWithoutClock" THEN watched \cap image.live ELSE image.live

-------------------------------------------------------------------------------
(* Decisions: functions of the newest image, as in the package decide. Placement is free: whoever is live may be next. *)

(* The images in which the partition is granted on after b (Steps.grant). *)
GrantedOn(image, b) ==
    LET others == image.live \ {b}
        next == IF others # {} THEN others ELSE image.live
    IN IF next = {}
       THEN {[image EXCEPT !.lead = NoOne, !.releasing = NoOne]}
       ELSE {[image EXCEPT !.lead = n, !.releasing = NoOne,
                           !.epoch = IF Bug = "GrantKeepsEpoch" THEN @ ELSE Offset + 1] : n \in next}

(* ... if there was anything to grant on (Steps.lose, LEASE_OVER). *)
Lost(image, b) == IF b \in {image.lead, image.releasing} THEN GrantedOn(image, b) ELSE {image}

(* Taken back; granted on once it is released or the lease is over (Steps.revoke). *)
Revoked(image, b) == IF image.lead = b THEN [image EXCEPT !.lead = NoOne, !.releasing = b] ELSE image

Fenced(image, b) == [image EXCEPT !.live = @ \ {b}]

(* The registered process of the broker is gone. *)
IsGone(b) == ~up[b] \/ start[b] # Image.number[b]

(* What one device between two hosts, or one wrong setting, makes of a living process: connections to its listener are refused
   ("refusal"); its session is ended ("reset"); it is registered under an address where nobody listens, and its session is ended
   ("elsewhere"); of a voter, all that concerns its listener ("listener"). In these three a proxy may end connections with a FIN.
   A "firewall" answers every packet on every port with a reset, and sends no FIN. *)
Forges(b, kinds) == forger # Nothing /\ forger.who = b /\ forger.what \in kinds

(* Signs of death (Suspicion, LeaderWatch): none that a living process gives by itself. *)
HasEnded(b) == session[b] = "ended"
HasHungUp(b) == b \in Voters /\ (~up[b] \/ Forges(b, {"firewall"}))
HasSentFin(b) == IsGone(b) \/ Forges(b, {"reset", "elsewhere", "listener"})
IsRefused(b) == ~up[b] \/ Forges(b, {"refusal", "listener", "firewall"})
                \/ (Bug = "AddressNotVerified" /\ Forges(b, {"elsewhere"}))

(* All must agree. Of a voter, its Raft connections stand in for the session that a new controller does not have yet. A later
   process of the broker that answers is proof by itself. *)
IsProvedGone(b) ==
    \/ up[b] /\ start[b] # Image.number[b]
    \/ /\ IsRefused(b)
       /\ HasEnded(b) \/ HasHungUp(b) \/ Bug = "RefusalIsProof"
       /\ HasSentFin(b) \/ Bug \in {"RefusalIsProof", "ResetIsProof"}
       /\ b \in Voters => HasHungUp(b) \/ Bug = "RaftNotAsked"

(* The voters have reported that their promises under the current withdrawal have ended (ExpiredLease). *)
IsLeaseOver(b) ==
    /\ b \in withdrawn
    /\ \/ promise[b] = 0 /\ (b \in refused \/ Bug = "ReportedBeforeWithdrawal")
       \/ Bug = "PredecessorForgotten" /\ Newest > 1

(* A decision. A verdict takes time to be committed, and no later decision overtakes it. Any other decision rests on what nothing
   can change before it is committed (an ack, a lease that is over and withdrawn), so it is committed at once. *)
Decide(images) ==
    /\ flight = NoBatch
    /\ Offset < MaxOffset
    /\ \E image \in images : Take(image)
    /\ UNCHANGED <<term, flight, usurped, process, message>>

Condemn(b, images) ==
    /\ flight = NoBatch
    /\ Offset < MaxOffset
    /\ \E image \in images : flight' = [image |-> image, base |-> Offset, condemned |-> b]
    /\ UNCHANGED <<log, term, stray, usurped, roster, process, message, acks>>

(* FailureScan + FenceBroker(SESSION_TIMEOUT). *)
FenceSilent(b) ==
    /\ b \in Image.live
    /\ b \in watched
    /\ IsLeaseOver(b) \/ Bug = "FencedBeforeLeaseOver"
    /\ Condemn(b, IF Bug = "FencedKeepsWork"
                  THEN {Fenced(Image, b)} ELSE Lost(Fenced(Image, b), b))

(* FenceBroker(PROOF_OF_DEATH). *)
FenceGone(b) ==
    /\ b \in Image.live
    /\ \/ Bug = "BrokenStreamIsProof"
       \/ IF Forged = {} THEN IsGone(b) ELSE IsProvedGone(b)
    /\ Condemn(b, Lost(Fenced(Image, b), b))

(* FenceBroker(OPERATOR or GRAY_FAILURE): it may still act. *)
FenceActing(b) ==
    /\ b \in Image.live
    /\ Decide({Fenced(Revoked(Image, b), b)})

(* A planned hand-over begins (MoveLeader, StopBroker, a move's last step). *)
Revoke(b) ==
    /\ Image.lead = b /\ b \in Image.live
    /\ Decide({Revoked(Image, b)})

(* ReportReleased: the ack names the leader epoch that was given back. *)
Released(b) ==
    /\ Image.releasing = b
    /\ <<b, Image.epoch>> \in acks
    /\ Decide(GrantedOn(Image, b))

(* ReleaseDeadlines + LeaseOver: only while the lease cannot be renewed. *)
LeaseOver(b) ==
    /\ Image.releasing = b
    /\ IsLeaseOver(b) \/ Bug = "GrantBeforeLeaseOver"
    /\ Decide(GrantedOn(Image, b))

(* UnfenceBroker, however old the broker's image is. What nobody leads is granted in the same batch. *)
Unfence(b) ==
    /\ b \notin Image.live
    /\ ~IsGone(b)
    /\ LET image == [Image EXCEPT !.live = @ \cup {b}]
       IN Decide(IF Image.lead = NoOne /\ Image.releasing = NoOne THEN GrantedOn(image, NoOne) ELSE {image})

(* RegisterBroker by process number n, which was started at some time (0: before the model begins), or runs on a copy of the storage
   directory beside the last process (start[b] + 1, which never owns anything here: taking from a living one is all that it could
   do). The message may be late or come again. Nobody takes the place of a process that may own work; of what comes of an older one
   the start number tells. *)
Register(b, n) ==
    /\ n <= start[b] + 1
    /\ IF Bug = "LateRegistrationTakesOver" THEN n # Image.number[b] ELSE n > Image.number[b]
    /\ (b \notin Image.live /\ Image.releasing # b) \/ Bug = "DirectoryTakesOver"
    /\ Decide(Lost([Fenced(Image, b) EXCEPT !.number[b] = n], b))

(* WithdrawLeases, for silence or a missed revoke. The model allows it at any time, for a broker that has something to lose. *)
Withdraw(b) ==
    /\ b \in {Image.lead, Image.releasing} \ withdrawn /\ flight = NoBatch
    /\ withdrawn' = withdrawn \cup {b}
    /\ UNCHANGED <<log, term, flight, stray, usurped, watched, refused, promise, owed, process, message, acks>>

(* WithdrawLeases(RESTORED). *)
Restore(b) ==
    /\ b \in withdrawn \cap Image.live
    /\ flight = NoBatch \/ Bug = "CondemnedIsRenewed"
    /\ withdrawn' = withdrawn \ {b} /\ refused' = refused \ {b}
    /\ owed' = [owed EXCEPT ![b] = IF up[b] /\ applied[b] < Offset THEN Offset ELSE 0]
    /\ UNCHANGED <<log, term, flight, stray, usurped, watched, promise, process, message, acks>>

Commit ==
    /\ flight # NoBatch
    /\ Take(flight.image)
    /\ flight' = NoBatch
    /\ UNCHANGED <<term, usurped, process, message>>

(* Another voter is elected, has applied everything, and is active (Liveness.activate). The predecessor never notices, which is
   the worst case. Its batch under way was replicated to the new one, or it is lost, or it is still on its way. *)
Elect(c) ==
    /\ Newest < MaxTerm
    /\ term[c] # Newest
    /\ term' = [term EXCEPT ![c] = Newest + 1]
    /\ \/ flight # NoBatch /\ Commits(flight.image)
       \/ /\ stray' = IF flight = NoBatch THEN stray ELSE flight
          /\ UNCHANGED <<log, withdrawn, refused, promise, owed, acks>>
    /\ flight' = NoBatch
    /\ watched' = log'[Len(log')].live
    /\ UNCHANGED <<usurped, process, message>>

(* A deposed controller's batch reaches the log in a later term: it does not count (Replica). *)
StrayArrives ==
    /\ stray # NoBatch
    /\ IF Bug = "DeposedBatchCounts" /\ stray.base = Offset
       THEN Take(stray.image) /\ usurped' = TRUE
       ELSE stray' = NoBatch /\ UNCHANGED <<log, roster, acks, usurped>>
    /\ flight' = IF Bug = "DeposedBatchCounts" THEN NoBatch ELSE flight
    /\ UNCHANGED <<term, process, message>>

-------------------------------------------------------------------------------
(* Leases. No controller takes part in a renewal. *)

Own(b) == log[applied[b]]
IsRegistered(b) == up[b] /\ Own(b).number[b] = start[b]

(* A majority applies the withdrawal, at any time after its commit. *)
Refuse(b) ==
    /\ b \in withdrawn \ refused
    /\ refused' = refused \cup {b}
    /\ UNCHANGED <<log, term, flight, stray, usurped, watched, withdrawn, promise, owed, process, message, acks>>

(* A majority answers a request (Promises). *)
Promised(b) ==
    /\ b \notin refused \/ Bug = "RenewedAfterWithdrawal"
    /\ promise' = [promise EXCEPT ![b] = Promise]
    /\ UNCHANGED <<watched, withdrawn, refused, owed>>

(* The lease counts from when the request was sent. It goes on, or a new one begins, which may be used only with an image as
   new as the voters' (LeaseKeeper). That also covers a suspended ownership that resumes: its guard opens by the same rule. *)
Extended(b, left, offset) ==
    /\ lease' = [lease EXCEPT ![b] = Max(@, IF Bug = "LeaseCountsFromAnswer" THEN LongestLease ELSE left)]
    /\ from' = IF lease[b] > 0 \/ Bug = "ResumedWithOldImage" THEN from
               ELSE [from EXCEPT ![b] = IF offset > applied[b] THEN offset ELSE 0]

(* Without transit: sent, answered and received at once. *)
RoundTrip(b) ==
    /\ ~Transit
    /\ IsRegistered(b)
    /\ Promised(b)
    /\ Extended(b, LongestLease, owed[b])
    /\ UNCHANGED <<log, term, flight, stray, usurped, up, start, applied, closing, overdue, message, acks>>

(* With transit. What was on its way before belongs to an older request and is lost. *)
Send(b) ==
    /\ Transit
    /\ IsRegistered(b)
    /\ message' = [message EXCEPT ![b] = [answered |-> FALSE, left |-> LongestLease, from |-> 0]]
    /\ UNCHANGED <<log, term, flight, stray, usurped, roster, process, acks>>

Answer(b) ==
    /\ message[b] # Nothing /\ ~message[b].answered
    /\ Promised(b)
    /\ message' = [message EXCEPT ![b].answered = TRUE, ![b].from = owed[b]]
    /\ UNCHANGED <<log, term, flight, stray, usurped, process, acks>>

Receive(b) ==
    /\ message[b] # Nothing /\ message[b].answered
    /\ Extended(b, message[b].left, message[b].from)
    /\ message' = [message EXCEPT ![b] = Nothing]
    /\ UNCHANGED <<log, term, flight, stray, usurped, roster, up, start, applied, closing, overdue, acks>>

-------------------------------------------------------------------------------
(* Brokers. *)

MayLead(b, image) ==
    /\ image.lead = b /\ b \in image.live /\ image.number[b] = start[b]

(* The agent opens an ownership as soon as it may (Ownerships) and closes it when the image takes it back (closeIfLost). *)
HasOpenGuard(b) == up[b] /\ lease[b] > 0 /\ from[b] = 0 /\ MayLead(b, Own(b))

(* Acts for the partition: something may begin under its ownership, or that has begun goes on under a lease. *)
Owns(b) == HasOpenGuard(b) \/ (closing[b] /\ lease[b] > 0) \/ overdue[b] > 0

Apply(b) ==
    LET next == applied[b] + 1
        lost == HasOpenGuard(b) /\ ~(MayLead(b, log[next]) /\ log[next].epoch = Own(b).epoch)
    IN /\ up[b] /\ applied[b] < Offset
       /\ applied' = [applied EXCEPT ![b] = next]
       /\ from' = [from EXCEPT ![b] = IF @ > next THEN @ ELSE 0]
       /\ owed' = [owed EXCEPT ![b] = IF @ > next THEN @ ELSE 0]
       /\ \E running \in IF lost THEN BOOLEAN ELSE {closing[b]} : closing' = [closing EXCEPT ![b] = running]
       /\ log' = Trim(log, applied')
       /\ UNCHANGED <<term, flight, stray, usurped, watched, withdrawn, refused, promise, up, start, lease, overdue, message, acks>>

(* The last guarded action ends. *)
Drain(b) ==
    /\ closing[b]
    /\ closing' = [closing EXCEPT ![b] = FALSE]
    /\ UNCHANGED <<log, term, flight, stray, usurped, roster, up, start, applied, lease, from, overdue, message, acks>>

(* The release timeout has passed (ReleaseTimeouts): renewals no longer cover the action, which may never end. The broker's lease
   goes on for its other partitions. *)
TimeOut(b) ==
    /\ closing[b]
    /\ closing' = [closing EXCEPT ![b] = FALSE]
    /\ overdue' = [overdue EXCEPT ![b] = lease[b]]
    /\ UNCHANGED <<log, term, flight, stray, usurped, roster, up, start, applied, lease, from, message, acks>>

(* "Released", once nothing runs under the ownership any more, or no lease covers what still runs. *)
Ack(b) ==
    /\ IsRegistered(b)
    /\ Own(b).releasing = b
    /\ ~closing[b] \/ Bug = "AckedWhileActing"
    /\ overdue[b] = 0 \/ Bug = "AckedAtTimeout"
    /\ Own(b).epoch = Image.epoch
    /\ acks' = acks \cup {<<b, Own(b).epoch>>}
    /\ UNCHANGED <<log, term, flight, stray, usurped, roster, process, message>>

Crash(b) ==
    /\ up[b]
    /\ Cardinality({<<x, n>> \in Brokers \X (1..MaxCrashes + 1) : n < start[x] \/ (n = start[x] /\ ~up[x])}) < MaxCrashes
    /\ up' = [up EXCEPT ![b] = FALSE]
    /\ applied' = [applied EXCEPT ![b] = 0]
    /\ lease' = [lease EXCEPT ![b] = 0]
    /\ from' = [from EXCEPT ![b] = 0]
    /\ closing' = [closing EXCEPT ![b] = FALSE]
    /\ overdue' = [overdue EXCEPT ![b] = 0]
    /\ owed' = [owed EXCEPT ![b] = 0]
    /\ message' = [message EXCEPT ![b] = Nothing]
    /\ UNCHANGED <<log, term, flight, stray, usurped, watched, withdrawn, refused, promise, start, acks>>

(* A new process. An image older than its registration shows it nothing to act on, so it may as well begin with the newest. *)
Restart(b) ==
    /\ ~up[b]
    /\ up' = [up EXCEPT ![b] = TRUE]
    /\ start' = [start EXCEPT ![b] = @ + 1]
    /\ applied' = [applied EXCEPT ![b] = Offset]
    /\ UNCHANGED <<log, term, flight, stray, usurped, roster, lease, from, closing, overdue, message, acks>>

Tick ==
    /\ lease' = [b \in Brokers |-> Less(lease[b])]
    /\ closing' = [b \in Brokers |-> closing[b] /\ lease[b] > 1]
    /\ overdue' = [b \in Brokers |-> Less(overdue[b])]
    /\ from' = [b \in Brokers |-> IF lease[b] > 1 THEN from[b] ELSE 0]
    /\ message' = [b \in Brokers |->
           IF message[b] = Nothing \/ message[b].left = 1 THEN Nothing ELSE [message[b] EXCEPT !.left = @ - 1]]
    /\ promise' = [b \in Brokers |-> Less(promise[b])]
    /\ UNCHANGED <<log, term, flight, stray, usurped, watched, withdrawn, refused, owed, up, start, applied, acks>>

(* Sessions, where signs may be forged. A registered process opens one; its end, or a device, ends it; another controller and
   another process have none yet. *)
Open(b) ==
    /\ Forged # {} /\ session[b] = "none"
    /\ up[b] /\ start[b] = Image.number[b]
    /\ session' = [session EXCEPT ![b] = "open"]

Reset(b) ==
    /\ session[b] = "open" /\ Forges(b, {"reset", "elsewhere", "listener", "firewall"})
    /\ session' = [session EXCEPT ![b] = "ended"]

SessionsFollow ==
    session' = [b \in Brokers |->
        IF Newest' # Newest \/ log'[Len(log')].number[b] # Image.number[b] THEN "none"
        ELSE IF session[b] = "open" /\ up[b] /\ ~up'[b] THEN "ended"
        ELSE session[b]]

Step ==
    \/ Tick \/ Commit \/ StrayArrives
    \/ \E c \in Controllers : Elect(c)
    \/ \E b \in Brokers :
           \/ FenceSilent(b) \/ FenceGone(b) \/ FenceActing(b) \/ Unfence(b)
           \/ Revoke(b) \/ Released(b) \/ LeaseOver(b) \/ Withdraw(b) \/ Restore(b)
           \/ \E n \in 0..(MaxCrashes + 1) : Register(b, n)
           \/ Refuse(b) \/ RoundTrip(b) \/ Send(b) \/ Answer(b) \/ Receive(b)
           \/ Apply(b) \/ Drain(b) \/ TimeOut(b) \/ Ack(b) \/ Crash(b) \/ Restart(b)

Next ==
    /\ \/ Step /\ SessionsFollow
       \/ /\ \E b \in Brokers : Open(b) \/ Reset(b)
          /\ UNCHANGED <<log, term, flight, stray, usurped, roster, process, message, acks>>
    /\ UNCHANGED forger

Spec == Init /\ [][Next]_vars

Symmetry == Permutations(Brokers)

-------------------------------------------------------------------------------
(* What must hold. The numbers are those of docs/architecture.md. *)

(* 1 *)
OneControllerActsPerTerm ==
    /\ ~usurped
    /\ \A c, d \in Controllers : c # d /\ term[c] # 0 => term[c] # term[d]

(* 4 *)
EpochsRiseStrictly ==
    [][ LET new == log'[Len(log')]
        IN /\ new.epoch >= Image.epoch
           /\ new.lead # NoOne /\ new.lead # Image.lead => new.epoch > Image.epoch
           /\ \A b \in Brokers : new.number[b] >= Image.number[b] ]_log

(* 5 *)
OneValidOwner == \A a, b \in Brokers : Owns(a) /\ Owns(b) => a = b

(* 6 *)
FencedLeadsNothing ==
    /\ Image.lead # NoOne => Image.lead \in Image.live
    /\ Image.lead # NoOne => Image.releasing = NoOne

(* 7 *)
EveryLiveBrokerHasADeadline == Image.live \subseteq watched

-------------------------------------------------------------------------------
(* What must be possible, said as what never happens: TLC has to find each of these violated, or the model is vacuous. *)

(* An ack moves the partition while the old owner's lease still holds. *)
NeverHandedOver ==
    [][ ~ \E b \in Brokers : /\ Image.releasing = b /\ lease[b] > 0
                             /\ <<b, Image.epoch>> \in acks
                             /\ log'[Len(log')].lead \notin {b, NoOne} ]_log

(* An action outlasts the release timeout and its last lease, while the broker's lease holds without a break. *)
NeverOutlasted == [][ ~ \E b \in Brokers : overdue[b] = 1 /\ overdue'[b] = 0 /\ lease'[b] > 0 ]_overdue

(* The second controller fences the owner and grants the partition to another. *)
NeverGrantedBySecond ==
    [][ ~ (Newest > 1 /\ term' = term /\ Image.lead # NoOne /\ log'[Len(log')].lead \notin {Image.lead, NoOne}) ]_log

(* Voters that lag renew a lease after its withdrawal was committed. *)
NeverRenewedWhileWithdrawn == [][ ~ \E b \in withdrawn : lease'[b] > lease[b] ]_lease

(* A broker was paused, and another owns what it still believes to lead. *)
NeverOvertaken ==
    ~ \E a, b \in Brokers : a # b /\ Owns(a) /\ up[b] /\ MayLead(b, Own(b))

(* A new process of a broker owns. *)
NeverOwnedAfterRestart == \A b \in Brokers : start[b] > 1 => ~Owns(b)

(* A broker is fenced before its lease is over, because its process is gone. *)
NeverProvedGone ==
    [][ ~ \E b \in Brokers : flight' # flight /\ flight' # NoBatch /\ flight'.condemned = b /\ promise[b] > 0 ]_flight

(* ... by a controller with which it never had a session. *)
NeverProvedGoneByTheNext ==
    [][ ~ \E b \in Brokers : /\ flight' # flight /\ flight' # NoBatch /\ flight'.condemned = b
                             /\ promise[b] > 0 /\ session[b] = "none" /\ Newest > 1 /\ ~up[b] ]_flight

(* A deposed controller's batch reaches the log. *)
NeverStray == stray = NoBatch

===============================================================================
