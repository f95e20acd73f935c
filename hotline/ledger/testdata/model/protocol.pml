/*
 * A model of Hotline's delivery and deadlines, for Spin.
 *
 * XA has assessed an attack as notifiable. Its releaser may send the warning or sleep; XA also
 * sends a text. XB's liaison officer may acknowledge the warning or sleep. Meanwhile messages are
 * lost, repeated and reordered, leaders change, and XB may lose its log.
 *
 * Raft is not modelled. A group is a ledger, which survives, and a leader's memory, which does not.
 * Signatures are not modelled either: a forged receipt is simply one that XB did not make.
 *
 * Safety is asserted in each step. For liveness, every run must end (pan -l finds no cycle), and
 * goals() must hold where it ends. A run ends because mishaps are limited: the network heals.
 *
 * Each step that reaches a ledger prints a line. TestModelAgreesWithLedger gives the same commands
 * to ledger.Apply and compares the states.
 */

#ifndef MISHAPS
#define MISHAPS 2   /* losses, repeats, changes of leader, wrong clocks and forgeries in one run */
#endif
#ifndef FAULT
#define FAULT 0     /* plants one of the faults below; the check must find each */
#endif
#define RECEIPT_BEFORE_COMMIT   1
#define LEADER_FORGETS_OUTBOX   2
#define LEADER_FORGETS_ASK      3
#define WATERMARK_JUMPS         4
#define CLOCK_IS_TRUSTED        5
#define ACT_HIDES_DEADLINE      6
#define RELAY_IS_TRUSTED        7
#define LATE_RECEIPT_IS_FINAL   8

#define XA 0
#define XB 1

/* Statements. Each generation of XB's log makes its own acknowledgement. */
#define WARNING 0
#define TEXT    1
#define ACK1    2
#define ACK2    3
#define from(m) (m < ACK1 -> XA : XB)
#define to(m)   (m < ACK1 -> XB : XA)

typedef Statement {
	byte sequence;    /* sender's ledger: the number for its addressee; 0 until it is tendered */
	bit receipted;    /* sender's ledger */
	byte accepted;    /* receiver's ledger: how often its current log has accepted it */
	bit queued;       /* sender's leader: to be sent until it is receipted */
	bit again;        /* sender's leader: to be sent to a new generation (CORE §6.6 rule 10) */
	bit proposed;     /* receiver's leader: handed to Raft, and not yet committed */
	bit onLine;       /* network: a copy is on the direct line */
	bit atRelay;      /* network: a copy is at a third party (SPEC §9.8) */
	bit inEnvelope;   /* network: a copy is with a courier (SPEC §9.7) */
	byte receipts;    /* network: bit g is set if a receipt by generation g is on its way back */
};
Statement s[4];

/* Duties (SPEC §6.3), with the terms of a FLASH in ticks of six minutes. */
#define ALERT       0   /* XA: send the warning within 15 minutes */
#define DELIVER     1   /* XA: get a receipt within 4 minutes */
#define AWAIT       2   /* XA: expect the acknowledgement within 10 minutes of the receipt */
#define ACKNOWLEDGE 3   /* XB: acknowledge within 10 minutes */
#define owner(d)  (d == ACKNOWLEDGE -> XB : XA)
#define isDue(d)  (duty[d].open && duty[d].left == 0 && duty[d].recorded == 0)
#define runs(d)   (duty[d].open && duty[d].left > 0)

typedef Duty {
	bit open;
	byte left;        /* true time until the deadline */
	byte recorded;    /* entries that say "overdue" */
};
Duty duty[4];

/* The rest of the ledgers. */
byte lastSequence[2];
byte watermark[2], above[2];   /* sequences used up at each receiver (CORE §6.6 rule 2); above is a set */
bit asked;                     /* XA's ledger asks for the automatic alert (SPEC §6.8) */
bit acknowledged;              /* XA's ledger has an acknowledgement */
byte generation = 1;           /* of XB's log */
byte known = 1;                /* the generation of XB that XA's ledger knows */

bit composing;                 /* XA's leader knows that it must make the automatic alert */

/* The world. At least one way between the two parties works. */
bit lineUp, relayUp, courierUp;
bit releaserAwake, liaisonAwake;
byte mishaps = MISHAPS;
byte i;

#define underway(m) (s[m].onLine || s[m].atRelay || s[m].inEnvelope || s[m].proposed || s[m].receipts)
#define inOutbox(m) (s[m].sequence > 0 && !s[m].receipted)
#define isUsed(p, n) (n <= watermark[p] || (above[p] & (1 << n)))
#define currentAck (generation == 1 -> ACK1 : ACK2)

inline report() {
#ifdef TRACE
	printf(" |");
	for (i : 0 .. 3) { printf(" %d%d", inOutbox(i), s[i].accepted) }
	for (i : 0 .. 3) { printf(" %d%d", duty[i].open, duty[i].recorded) }
	printf(" %d\n", asked);
#endif
	i = 0
}

/* ---- The ledger ---- */

inline openDuty(d, term) { duty[d].open = 1; duty[d].left = term }

inline closeDuty(d) {
	/* Guarantee 4: an act at or after the deadline does not keep it off the record. */
	assert(!isDue(d));
	duty[d].open = 0; duty[d].left = 0
}

/* Before every command, all clocks that are due fire (SPEC §6.1 rule 1). */
inline fire(p, trustClock) {
	for (i : 0 .. 3) {
		if
		:: owner(i) == p && (isDue(i) || trustClock && runs(i)) ->
			/* Guarantee 4: once, and never early. */
			assert(duty[i].left == 0 && duty[i].recorded == 0);
			duty[i].recorded++;
			if :: i == ALERT -> asked = 1; composing = 1 :: else fi
		:: else
		fi
	}
	i = 0
}

inline tender(m) {
	lastSequence[from(m)]++;
	s[m].sequence = lastSequence[from(m)];
	s[m].queued = 1
}

inline tenderWarning() {
	if :: FAULT != ACT_HIDES_DEADLINE -> fire(XA, false) :: else fi;
	tender(WARNING);
	closeDuty(ALERT);
	asked = 0; composing = 0;
	openDuty(DELIVER, 1)
}

inline markUsed(p, n) {
	above[p] = above[p] | (1 << n);
	if :: FAULT == WATERMARK_JUMPS -> watermark[p] = n :: else fi;
	do
	:: above[p] & (2 << watermark[p]) -> watermark[p]++
	:: else -> break
	od
}

/* The receiver's group commits a statement, and only then answers (CORE §6.6, §8.3). */
inline receive(m) {
	fire(to(m), false);
	if
	:: m == ACK1 && known == 2 -> skip   /* refused: its generation is closed (CORE §7.5 rule 2) */
	:: else ->
		if
		:: !isUsed(to(m), s[m].sequence) ->
			markUsed(to(m), s[m].sequence);
			s[m].accepted++;
			if
			:: m == WARNING -> openDuty(ACKNOWLEDGE, 2)
			:: m >= ACK1 -> acknowledged = 1; s[WARNING].again = 0; closeDuty(AWAIT)
			:: else
			fi
		:: else
		fi;
		/* A used sequence gets its receipt again, if this statement used it. */
		if :: s[m].accepted -> sendReceipt(m) :: else fi
	fi
}

inline sendReceipt(m) {
	/* Guarantee 2: a receipt means accepted, durable, and accepted once. */
	assert(s[m].accepted == 1);
	if
	:: m < ACK1 -> s[m].receipts = s[m].receipts | (1 << generation)
	:: m == currentAck -> s[m].receipts = s[m].receipts | 2
	:: else   /* the log that waited for it is lost */
	fi
}

/* The sender's group commits a receipt by generation g. */
inline settle(m, g) {
	fire(from(m), false);
	if
	:: !s[m].receipted ->
		s[m].receipted = 1; s[m].queued = 0;
		if
		:: m == WARNING ->
			closeDuty(DELIVER);
			if :: !acknowledged -> openDuty(AWAIT, 2) :: else fi
		:: else
		fi;
		/* A receipt of a closed generation says nothing about the new one. */
		if :: m < ACK1 && g < known && FAULT != LATE_RECEIPT_IS_FINAL -> planRedelivery() :: else fi
	:: else
	fi;
	if :: g == 2 -> s[m].again = 0 :: else fi
}

/* ---- The leaders ---- */

inline planRedelivery() {
	s[WARNING].again = s[WARNING].receipted && !acknowledged;
	s[TEXT].again = s[TEXT].receipted
}

/* A new leader has only the ledger, and derives its work from it. */
inline changeLeader(p) {
	for (i : 0 .. 3) {
		if
		:: from(i) == p -> s[i].queued = inOutbox(i) && FAULT != LEADER_FORGETS_OUTBOX
		:: else -> s[i].proposed = 0
		fi
	}
	if
	:: p == XA ->
		composing = asked && FAULT != LEADER_FORGETS_ASK;
		if :: known == 2 -> planRedelivery() :: else fi
	:: else
	fi;
	i = 0
}

inline arrive(m) {
	s[m].proposed = 1;
	if :: FAULT == RECEIPT_BEFORE_COMMIT -> sendReceipt(m) :: else fi
}

/* XB loses every disk. Its root key opens generation 2, with an empty log. */
inline loseLog() {
	generation = 2;
	lastSequence[XB] = 0; watermark[XB] = 0; above[XB] = 0;
	s[WARNING].accepted = 0; s[WARNING].proposed = 0;
	s[TEXT].accepted = 0; s[TEXT].proposed = 0;
	s[ACK1].receipted = 1; s[ACK1].queued = 0; s[ACK1].receipts = 0;
	duty[ACKNOWLEDGE].open = 0; duty[ACKNOWLEDGE].left = 0; duty[ACKNOWLEDGE].recorded = 0
}

/* ---- What must hold when nothing more can happen ---- */

/* Redelivery to a new generation uses the direct line only. Without it, readiness reports the wait. */
#define arrived(m) (s[m].accepted == 1 || s[m].again && !lineUp)

inline goals() {
	/* The warning leaves even if no officer wakes (CORE §4.8). */
	assert(s[WARNING].sequence > 0);
	/* Guarantee 6: any one way is enough to deliver everything. */
	assert(!inOutbox(WARNING) && !inOutbox(TEXT) && !inOutbox(currentAck));
	/* Guarantee 1: the receiver has what it receipted, or a person there has seen it. */
	assert(arrived(WARNING) || acknowledged);
	assert(arrived(TEXT));
	/* Guarantee 4: silence is on the record of both sides. */
	assert(acknowledged || duty[AWAIT].recorded == 1);
	assert(!duty[ACKNOWLEDGE].open || duty[ACKNOWLEDGE].recorded == 1)
}

/* ---- The steps ---- */

#define step(guard, action) :: d_step { guard -> action }
#define mishap(guard, action) :: d_step { mishaps > 0 && (guard) -> mishaps--; action }

/* Whatever can happen to one statement. A sender repeats it when nothing is under way. */
#define delivery(m) \
	step(lineUp && (s[m].queued || s[m].again) && !underway(m), s[m].onLine = 1) \
	step(relayUp && s[m].queued && !underway(m), s[m].atRelay = 1) \
	step(courierUp && s[m].queued && !underway(m), s[m].inEnvelope = 1) \
	step(s[m].onLine, s[m].onLine = 0; arrive(m)) \
	step(s[m].atRelay, s[m].atRelay = 0; arrive(m)) \
	step(s[m].inEnvelope, s[m].inEnvelope = 0; arrive(m)) \
	step(s[m].proposed && (m != ACK2 || known == 2), \
		s[m].proposed = 0; receive(m); printf("receive %d", m); report()) \
	step(s[m].receipts & 2, \
		s[m].receipts = s[m].receipts & 4; settle(m, 1); printf("receipt %d 1", m); report()) \
	step((s[m].receipts & 4) && known == 2, \
		s[m].receipts = s[m].receipts & 2; settle(m, 2); printf("receipt %d 2", m); report()) \
	mishap(underway(m) && !s[m].proposed, \
		s[m].onLine = 0; s[m].atRelay = 0; s[m].inEnvelope = 0; s[m].receipts = 0) \
	mishap(underway(m) && s[m].sequence > 0, s[m].inEnvelope = 1) \
	mishap(s[m].atRelay, s[m].atRelay = 0; \
		if :: FAULT == RELAY_IS_TRUSTED -> settle(m, 1) :: else fi; printf("forge %d", m); report())

active proctype world() {
	atomic {
		if
		:: lineUp = 1
		:: relayUp = 1
		:: courierUp = 1
		fi;
		if :: releaserAwake = 1 :: skip fi;
		if :: liaisonAwake = 1 :: skip fi;
		openDuty(ALERT, 3)
	}
	do
	/* People. */
	step(releaserAwake && !s[WARNING].sequence, tenderWarning(); printf("release"); report())
	step(!s[TEXT].sequence, fire(XA, false); tender(TEXT); printf("write"); report())
	step(liaisonAwake && duty[ACKNOWLEDGE].open,
		fire(XB, false); closeDuty(ACKNOWLEDGE); tender(currentAck); printf("acknowledge"); report())

	/* Time. A leader may be slow to notice a deadline. */
	step(runs(0) || runs(1) || runs(2) || runs(3),
		for (i : 0 .. 3) { duty[i].left = duty[i].left - runs(i) }; printf("wait"); report())
	step(isDue(ALERT) || isDue(DELIVER) || isDue(AWAIT), fire(XA, false); printf("tick 0"); report())
	step(isDue(ACKNOWLEDGE), fire(XB, false); printf("tick 1"); report())
	step(composing, tenderWarning(); printf("compose"); report())
	/* A leader whose clock is ahead gets no quorum of readings (SPEC §6.1 rule 4). */
	mishap(runs(ALERT) || runs(AWAIT), fire(XA, FAULT == CLOCK_IS_TRUSTED); printf("skew 0"); report())

	/* Messages. */
	delivery(WARNING)
	delivery(TEXT)
	delivery(ACK1)
	delivery(ACK2)

	/* Machines. */
	mishap(asked || s[WARNING].sequence, changeLeader(XA); printf("leader 0"); report())
	mishap(s[WARNING].proposed || s[WARNING].accepted, changeLeader(XB); printf("leader 1"); report())
	mishap(generation == 1 && s[WARNING].accepted, loseLog(); printf("recover"); report())
	step(known < generation,
		fire(XA, false); known = 2; watermark[XA] = 0; above[XA] = 0; planRedelivery(); printf("learn"); report())

#ifndef TRACE
	/* A run may end with mishaps to spare. Random runs would waste them here. */
	mishap(true, skip)
#endif
	:: else -> break
	od;
	goals()
}
