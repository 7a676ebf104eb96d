------------------------------- MODULE Leases -------------------------------
(* Leases that a majority of the voters renews from memory (ADR 12). One broker owns one partition, and the controller grants it to
   another without that broker's consent. Ownership.tla covers guards, hand-overs and proof of death.

   A Tick is one unit of real time. A lease lasts as long as a promise, which is the worst drift that the margin allows. No step is
   forced, so any voter may pause, lag or be cut off for any time. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    First,      \* the initial voters
    Targets,    \* the sets of voters that a change may introduce
    MaxChanges, \* voter changes that are committed or in progress
    MaxLog,     \* committed entries, without the grant
    Long,       \* the initial lease length; "shorten" sets it to 1, and "lengthen" sets it back
    Features,   \* a subset of {"readmit", "restart", "shorten", "upgrade", "restore"}
    Bug         \* "none", or the one rule that is turned off

VARIABLES
    log,        \* the kinds of the committed entries
    sets,       \* First, then the new voters of each change; the last change may be uncommitted
    stored,     \* by voter: how many of `sets` its log contains
    applied,    \* by voter: how many entries it has applied
    promise,    \* by voter: units until its last promise ends
    reported,   \* by voter: its applied offset when it told this controller that its promise had ended; 0 if it has not
    expired,    \* the controller has concluded that the lease has ended
    legacy,     \* units until the last lease that a controller renewed ends
    request,    \* the answers to the broker's current request
    lease,      \* units until the broker's lease ends
    informed,   \* the lease can be used only with an image that contains the grant
    restore     \* the voters that are lost, the remaining wait, and whether the new generation has granted the partition

voters == <<stored, applied, promise>>
controller == <<reported, expired, legacy>>
broker == <<request, lease, informed>>
vars == <<log, sets, voters, controller, broker, restore>>

Nodes == First \cup UNION Targets
Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Less(n) == IF n > 0 THEN n - 1 ELSE 0
IsMajority(some, all) == 2 * Cardinality(some \cap all) > Cardinality(all)

(* ---- the image after n entries *)

RECURSIVE Last(_, _)
Last(kinds, n) == IF n = 0 THEN 0 ELSE IF log[n] \in kinds THEN n ELSE Last(kinds, n - 1)
Has(kind, n) == Last({kind}, n) > 0
End == Len(log)

IsWithdrawn(n) == Last({"withdraw"}, n) > Last({"readmit"}, n)
IsFinalized(n) == "upgrade" \notin Features \/ Has("finalize", n)
SetNumber(n) == 1 + Cardinality({i \in 1..n : log[i] = "change"})
VotersAt(n) == sets[SetNumber(n)]
Length(n) == IF Last({"shorten"}, n) > Last({"lengthen"}, n) THEN 1 ELSE Long
Bound(n) == IF Last({"lower"}, n) > (IF Bug = "LengthenedBeyondBound" THEN 0 ELSE Last({"lengthen"}, n)) THEN 1 ELSE Long

(* Before these entries, others renewed leases: the old voters, or the controller. *)
Transitions == {"change", "finalize"}

NoRequest == [from |-> {}, named |-> {}, length |-> 0, age |-> 0, informed |-> FALSE, finalized |-> FALSE]
NoReports == [v \in Nodes |-> 0]

Init ==
    /\ log = <<>> /\ sets = <<First>>
    /\ stored = [v \in Nodes |-> 1] /\ applied = [v \in Nodes |-> 0] /\ promise = [v \in Nodes |-> 0]
    /\ reported = NoReports /\ expired = FALSE /\ legacy = 0
    /\ request = NoRequest /\ lease = 0 /\ informed = FALSE
    /\ restore = [lost |-> {}, wait |-> 0, granted |-> FALSE]

(* ---- voters *)

(* The voter set that it has applied, and each later one in its log. *)
Named(v) ==
    LET oldest == IF Bug = "NamesOnlyStoredVoters" THEN Max(SetNumber(applied[v]), Min(stored[v], SetNumber(End)))
                  ELSE SetNumber(applied[v])
        newest == IF Bug = "NamesOnlyAppliedVoters" THEN oldest ELSE stored[v]
    IN {sets[i] : i \in oldest..newest}

Answers(v) ==
    /\ ~IsWithdrawn(applied[v])
    /\ v \notin restore.lost \/ Bug = "RestoredBesideStalledVoters"
    /\ Bug = "ChangeWaitsForApply" /\ stored[v] > SetNumber(End) => applied[v] = End

(* The request counts as sent at its first answer, which gives the longest lease. A lost answer would only add a promise. *)
Answer(v) ==
    LET n == applied[v]
        isFirst == request.from = {}
    IN /\ v \notin request.from /\ Answers(v)
       /\ promise' = [promise EXCEPT ![v] = Max(@, Length(n))]
       /\ request' = [request EXCEPT
            !.from = @ \cup {v},
            !.named = @ \cup Named(v),
            !.length = IF isFirst \/ Bug = "LongestAnswerCounts" THEN Max(@, Length(n)) ELSE Min(@, Length(n)),
            !.informed = IF ~isFirst /\ Bug = "LowestOffsetCounts" THEN @ /\ Has("grant", n) ELSE @ \/ Has("grant", n),
            !.finalized = @ \/ IsFinalized(n)]
       /\ UNCHANGED <<log, sets, stored, applied, controller, lease, informed, restore>>

Store(v) ==
    /\ stored[v] < Len(sets)
    /\ stored' = [stored EXCEPT ![v] = @ + 1]
    /\ UNCHANGED <<log, sets, applied, promise, controller, broker, restore>>

AssumesPromise(kind) ==
    \/ kind = "change" /\ Bug # "OldVotersForgotten"
    \/ kind = "finalize" /\ Bug # "OldLeasesForgotten"

(* The grant changes no answer before the next entry, so it is applied with that one. *)
Apply(v) ==
    LET n == applied[v] + IF applied[v] < End /\ log[applied[v] + 1] = "grant" THEN 2 ELSE 1
    IN /\ n <= End /\ SetNumber(n) <= stored[v]
       /\ applied' = [applied EXCEPT ![v] = n]
       /\ promise' = [promise EXCEPT ![v] = IF AssumesPromise(log[n]) THEN Max(@, Bound(n)) ELSE @]
       /\ UNCHANGED <<log, sets, stored, controller, broker, restore>>

(* It neither answers nor reports until it has replayed its own log, which contains all that it had applied. Until then it looks paused. *)
Restart(v) ==
    /\ "restart" \in Features
    /\ applied' = [applied EXCEPT ![v] = IF Bug = "AnswersBeforeReplay" THEN 0 ELSE @]
    /\ promise' = [promise EXCEPT ![v] =
            CASE Bug = "RestartForgetsPromises" -> 0
              [] Bug = "RestartAssumesCurrentLength" -> Length(applied[v])
              [] OTHER -> Bound(applied[v])]
    /\ UNCHANGED <<log, sets, stored, controller, broker, restore>>

Report(v) ==
    /\ ~expired /\ ~Has("grant", End)
    /\ IsWithdrawn(applied[v]) /\ promise[v] = 0
    /\ reported' = [reported EXCEPT ![v] = applied[v]]
    /\ UNCHANGED <<log, sets, voters, expired, legacy, broker, restore>>

(* ---- the broker *)

(* Only a lease that follows a gap takes the offset of its answers. *)
Extend(units, isInformed) ==
    /\ units > 0
    /\ lease' = Max(lease, units)
    /\ informed' = IF lease > 0 THEN informed ELSE isInformed

IsQuorum(from, named) == from # {} /\ \A set \in named : IsMajority(from, set)

Renew ==
    /\ IsQuorum(request.from, request.named)
    /\ request.finalized \/ Bug = "CountsBeforeFinalize"
    /\ Extend(request.length - (IF Bug = "CountsFromLastAnswer" THEN 0 ELSE request.age), request.informed)
    /\ request' = NoRequest
    /\ UNCHANGED <<log, sets, voters, controller, restore>>

(* A stored log may be of a release in which the controller renewed leases. "finalize" is the batch that raises it. *)
RenewByController ==
    /\ ~IsFinalized(End) /\ ~IsWithdrawn(End) /\ ~expired /\ restore.lost = {}
    /\ Extend(Length(End), Has("grant", End))
    /\ legacy' = Max(legacy, Length(End))
    /\ UNCHANGED <<log, sets, voters, reported, expired, request, restore>>

(* ---- the controller *)

HasRoom == End - (IF Has("grant", End) THEN 1 ELSE 0) < MaxLog
Commit(kind) ==
    /\ restore.lost = {} /\ (kind = "grant" \/ HasRoom)
    /\ log' = Append(log, kind)
    /\ UNCHANGED <<sets, voters, reported, legacy, broker, restore>>

(* For any reason: silence, a gray failure, a missed release or an operator's fence. *)
Withdraw ==
    /\ ~IsWithdrawn(End) /\ ~Has("grant", End)
    /\ Commit("withdraw")
    /\ expired' = CASE Bug = "LostSessionIsProof" -> \E v \in VotersAt(End) : promise[v] = 0
                    [] Bug = "SilenceIsProof" -> \A v \in VotersAt(End) : promise[v] = 0
                    [] OTHER -> FALSE

Readmit == "readmit" \in Features /\ IsWithdrawn(End) /\ Commit("readmit") /\ expired' = (expired /\ Bug = "VerdictSurvivesReadmission")

RequiredOffset(n) ==
    CASE Bug = "EarlierReportCounts" -> 1
      [] Bug = "ReportPrecedesChange" -> Last({"withdraw"}, n)
      [] OTHER -> Last({"withdraw"} \cup Transitions, n)

(* The controller has applied the withdrawal, but may lack later entries. *)
Conclude ==
    /\ IsWithdrawn(End) /\ ~expired /\ ~Has("grant", End)
    /\ \E n \in Last({"withdraw"}, End)..End :
          IsFinalized(n) /\ IsMajority({v \in Nodes : reported[v] >= RequiredOffset(n)}, VotersAt(n))
    /\ expired' = TRUE /\ reported' = NoReports
    /\ UNCHANGED <<log, sets, voters, legacy, broker, restore>>

(* That controller decides in memory, and needs no withdrawal. *)
ConcludeAlone ==
    /\ ~IsFinalized(End) /\ ~Has("grant", End) /\ legacy = 0
    /\ expired' = TRUE
    /\ UNCHANGED <<log, sets, voters, reported, legacy, broker, restore>>

Grant == expired /\ Commit("grant") /\ expired' = FALSE

(* The next controller has no reports, and starts no timer. It may lack an uncommitted change. *)
Elect ==
    /\ reported' = NoReports
    /\ expired' = (Bug = "SuccessorTrustsWithdrawal" /\ IsWithdrawn(End) /\ ~Has("grant", End))
    /\ \E kept \in {SetNumber(End), Len(sets)} :
          /\ sets' = SubSeq(sets, 1, kept)
          /\ stored' = [v \in Nodes |-> Min(stored[v], kept)]
    /\ UNCHANGED <<log, applied, promise, legacy, broker, restore>>

(* ---- operators *)

BeginChange(target) ==
    /\ Len(sets) = SetNumber(End) /\ Len(sets) <= MaxChanges /\ HasRoom
    /\ target # VotersAt(End)
    /\ \A i \in DOMAIN sets : (sets[i] \ VotersAt(End)) \cap target = {}  \* a Raft id is never reused
    /\ sets' = Append(sets, target)
    /\ UNCHANGED <<log, voters, controller, broker, restore>>

(* The joint configuration. The final one changes nothing for leases. *)
CommitChange ==
    /\ Len(sets) > SetNumber(End)
    /\ IsQuorum({v \in Nodes : stored[v] = Len(sets)}, {VotersAt(End), sets[Len(sets)]})
    /\ Commit("change") /\ UNCHANGED expired

Finalize == ~IsFinalized(End) /\ Commit("finalize") /\ expired' = (expired /\ Bug = "VerdictSurvivesFinalize")

ChangeLength == "shorten" \in Features /\ Commit(IF Length(End) = Long THEN "shorten" ELSE "lengthen") /\ UNCHANGED expired

(* Voters that lag still renew for the old length, however long the controller has waited. *)
LowerBound ==
    /\ Length(End) < Bound(End) /\ IsFinalized(End)
    /\ IF Bug = "BoundLoweredByTime" THEN lease <= 1 /\ request = NoRequest
       ELSE IsMajority({v \in Nodes : applied[v] >= Last({"shorten"} \cup Transitions, End) /\ promise[v] <= 1}, VotersAt(End))
    /\ Commit("lower") /\ UNCHANGED expired

(* A restore or a recovery. The processes of the lost voters have ended, and the others are no majority. *)
Lose(lost) ==
    /\ "restore" \in Features /\ restore.lost = {}
    /\ ~IsMajority(Nodes \ lost, VotersAt(End)) /\ Len(sets) = SetNumber(End)
    /\ restore' = [restore EXCEPT !.lost = lost, !.wait = IF Bug = "RestoredAtOnce" THEN 0 ELSE Long]
    /\ UNCHANGED <<log, sets, voters, controller, broker>>

GrantInNewGeneration ==
    /\ restore.lost # {} /\ restore.wait = 0
    /\ restore' = [restore EXCEPT !.granted = TRUE]
    /\ UNCHANGED <<log, sets, voters, controller, broker>>

(* A voter of another generation or log has the id of a lost one. Its offsets say nothing about the broker's image. *)
AnswerFromOtherLog(v) ==
    /\ Bug = "GenerationsMix" /\ v \in restore.lost /\ restore.wait = 0 /\ request.from # {}
    /\ request' = [request EXCEPT !.from = @ \cup {v}, !.named = @ \cup {{v}}]
    /\ UNCHANGED <<log, sets, voters, controller, lease, informed, restore>>

Tick ==
    /\ promise' = [v \in Nodes |-> Less(promise[v])]
    /\ legacy' = Less(legacy)
    /\ lease' = Less(lease)
    /\ informed' = (informed /\ lease > 1)
    /\ request' = IF request.age + 1 < request.length THEN [request EXCEPT !.age = @ + 1] ELSE NoRequest
    /\ restore' = [restore EXCEPT !.wait = Less(@)]
    /\ UNCHANGED <<log, sets, stored, applied, reported, expired>>

Next ==
    \/ \E v \in Nodes : Answer(v) \/ Store(v) \/ Apply(v) \/ Restart(v) \/ Report(v) \/ AnswerFromOtherLog(v)
    \/ Renew \/ RenewByController
    \/ Withdraw \/ Readmit \/ Conclude \/ ConcludeAlone \/ Grant \/ Elect
    \/ (\E target \in Targets : BeginChange(target)) \/ CommitChange
    \/ Finalize \/ ChangeLength \/ LowerBound
    \/ (\E lost \in SUBSET Nodes : Lose(lost)) \/ GrantInNewGeneration
    \/ Tick

Spec == Init /\ [][Next]_vars

(* Invariant 5. The broker's image may be as old as its lease allows. *)
OneValidOwner == lease > 0 => (Has("grant", End) => informed) /\ ~restore.granted

(* A majority renews a broker that was never withdrawn, with no further write and no controller. After a change, the old voters are
   needed only until that majority has applied it. *)
Renewable ==
    ~Has("withdraw", End) /\ restore.lost = {} =>
        \A running \in SUBSET Nodes, since \in DOMAIN sets :
            (/\ \A v \in running : SetNumber(applied[v]) >= since
             /\ IsQuorum(running, {sets[i] : i \in since..Len(sets)}))
            => LET from == {v \in running : Answers(v)} IN IsQuorum(from, UNION {Named(v) : v \in from})

(* TLC must find a violation of each. *)
NeverGrantedBesideAPromise == ~(Has("grant", End) /\ \E v \in VotersAt(End) : applied[v] = 0 /\ promise[v] > 0)
NeverRenewedAfterGrant == ~(lease > 0 /\ Has("grant", End))
NeverGrantedByNewVoters == ~(Has("grant", End) /\ Has("change", Last({"withdraw"}, End)))
NeverGrantedAfterFinalize == ~(Has("grant", End) /\ Has("finalize", Last({"withdraw"}, End)))
NeverLowered == ~Has("lower", End)
NeverRestored == ~restore.granted

(* The voters that no change distinguishes are interchangeable. *)
Permanent == {v \in First : \A set \in Targets : v \in set}
Interchangeable == Permutations(Permanent)

=============================================================================
