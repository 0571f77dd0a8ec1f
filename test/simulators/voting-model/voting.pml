/*
 * The voting rules of docs/protocol/consensus.md at one height, for three honest validators and a Byzantine one.
 * An adversary plays the leaders, the network and each validator's consensus actor: it may request any vote from any
 * signer at any time. docs/internals/voting-model.md explains the abstractions, and main.ts lists the -D flags.
 */
#ifndef ROUNDS
#define ROUNDS 3
#endif
#define HONEST 3

#define PREPARE   0
#define PRECOMMIT 1
#define COMMIT    2

/* A vote is one number: its position, counted from 1, and its block, which is 0 or 1. */
#define NONE 0
#define VOTE(round, step, block) (2 * (1 + 3 * (round) + (step)) + (block))
#define FIRST_VOTE     VOTE(0, PREPARE, 0)
#define LAST_VOTE      VOTE(ROUNDS - 1, COMMIT, 1)
#define POSITION(vote) ((vote) / 2)
#define ROUND(vote)    ((POSITION(vote) - 1) / 3)
#define STEP(vote)     ((POSITION(vote) - 1) % 3)
#define BLOCK(vote)    ((vote) % 2)

typedef Signer {
  byte last; /* The last signed vote. */
  byte lock  /* The COMMIT vote that set the lock. It has the round and the block of the locked QC. */
}
Signer memory[HONEST]; /* Lost in a crash. */
Signer record[HONEST]; /* On disk. */

/* For each vote: NONE, the one honest validator that has released it, or QUORUM. */
#define ONLY(validator) ((validator) + 1)
#define QUORUM (HONEST + 1)
byte voters[LAST_VOTE + 1];
bool decided[2];
bool isGoal;

/* Rules S6 and V10. A QC cannot be forged, and anyone can build it from the votes. */
#define HAS_QC(round, step, block) (voters[VOTE(round, step, block)] == QUORUM)

/* The request in progress: validator v is to sign `vote`. */
byte v, vote;
bool hasNewerQc;
byte i;

/* Rule S1. */
#define IS_IN_ORDER (POSITION(vote) > POSITION(memory[v].last))

/* Rule S2. */
#define IS_AGAINST_LOCK (STEP(vote) == PREPARE && memory[v].lock != NONE && BLOCK(memory[v].lock) != BLOCK(vote))
#ifdef UNLOCK_BY_OLD_QC
#define FIRST_UNLOCKING_ROUND 0
#else
#define FIRST_UNLOCKING_ROUND (ROUND(memory[v].lock) + 1)
#endif

/* Rules S3 and V16. With two phases, round 0 has both paths to COMMIT, because a signer does not know the protocol version. */
#define HAS_PREVIOUS_QC HAS_QC(ROUND(vote), STEP(vote) - 1, BLOCK(vote))
#ifdef TWO_PHASES
#define IS_JUSTIFIED (STEP(vote) == PREPARE || HAS_PREVIOUS_QC || (ROUND(vote) == 0 && HAS_QC(0, PREPARE, BLOCK(vote))))
#else
#define IS_JUSTIFIED (STEP(vote) == PREPARE || HAS_PREVIOUS_QC)
#endif

/* Rules V1, V2 and V3, without their limits: a proposal may carry any prepareQC, whoever stored or reported it. */
inline findNewerQc() {
  for (i : FIRST_UNLOCKING_ROUND .. ROUND(vote) - 1) {
    hasNewerQc = hasNewerQc || HAS_QC(i, PREPARE, BLOCK(vote))
  }
}

/* Rule V4. A COMMIT vote locks. */
inline sign() {
  memory[v].last = vote;
  if
#ifdef LOCK_ON_PRECOMMIT_QC_ONLY
  :: STEP(vote) == COMMIT && HAS_PREVIOUS_QC -> memory[v].lock = vote
#else
  :: STEP(vote) == COMMIT -> memory[v].lock = vote
#endif
  :: else
  fi
}

inline sync() {
  record[v].last = memory[v].last;
#ifndef LOCK_NOT_RECORDED
  record[v].lock = memory[v].lock
#endif
}

#ifdef ONE_SIGNER
/* Lists what validator 0 does in each of its states, if it is shown any one QC or none. See transitions.ts. */
Signer before;
byte shown;

inline showQc() {
  before.last = memory[v].last;
  before.lock = memory[v].lock;
  select (shown : NONE .. LAST_VOTE);
  voters[shown] = QUORUM
}

inline forgetQc() {
  for (i : NONE .. LAST_VOTE) {
    voters[i] = NONE
  }
  decided[0] = false; decided[1] = false; before.last = NONE; before.lock = NONE; shown = NONE
}
#endif

/* The Byzantine validator signs everything, so two honest votes make a quorum. */
inline release() {
#ifdef ONE_SIGNER
  printf("transition %d %d %d %d %d %d\n", before.last, before.lock, shown, vote, record[v].last, record[v].lock);
#else
  printf("validator %d votes: round %d, step %d, block %d\n", v, ROUND(vote), STEP(vote), BLOCK(vote));
#endif
  voters[vote] = (voters[vote] == NONE || voters[vote] == ONLY(v) -> ONLY(v) : QUORUM);
  /* Rule V5. A commit QC of any round decides. */
  decided[BLOCK(vote)] = decided[BLOCK(vote)] || HAS_QC(ROUND(vote), COMMIT, BLOCK(vote))
}

/* Rules R2 and S4. The signer restarts from its record, and repeats the recorded signature. */
inline recover() {
  printf("validator %d crashes\n", v);
  memory[v].last = record[v].last;
  memory[v].lock = record[v].lock;
  vote = record[v].last;
  if
  :: vote != NONE -> release()
  :: else
  fi
}

inline require(condition) {
  if
  :: condition
  :: else -> goto done
  fi
}

inline mayCrash() {
  if
  :: skip
  :: goto crash
  fi
}

/* Keeps the search small. Once every record is past a position, only a prepareQC of it can justify another vote. */
#define HAS_PASSED(validator, vote) (POSITION(record[validator].last) > POSITION(vote))
#define IS_PAST(vote) (HAS_PASSED(0, vote) && HAS_PASSED(1, vote) && HAS_PASSED(2, vote))
inline forgetPastVotes() {
  i = FIRST_VOTE;
  do
  :: IS_PAST(i) -> voters[i] = (STEP(i) == PREPARE && voters[i] == QUORUM -> QUORUM : NONE); i++
  :: else -> break
  od
}

/* The search stops at its goal, which by default is a fork. The other goals show that the model can decide at all. */
#if defined(FIND_FIRST_ROUND_DECISION)
#define IS_GOAL HAS_QC(0, COMMIT, 0)
#elif defined(FIND_TWO_PHASE_DECISION)
#define IS_GOAL (HAS_QC(0, COMMIT, 0) && voters[VOTE(0, PRECOMMIT, 0)] == NONE && !IS_PAST(VOTE(0, PRECOMMIT, 0)))
#elif defined(FIND_DECISION_AFTER_UNLOCK)
#define HAS_UNLOCKED (record[0].lock == VOTE(0, COMMIT, 0) && record[0].last == VOTE(ROUNDS - 1, PREPARE, 1))
#define IS_GOAL (HAS_UNLOCKED && HAS_QC(ROUNDS - 1, COMMIT, 1))
#else
#define IS_GOAL (decided[0] && decided[1])
#endif

active proctype adversary() {
  do
  :: atomic {
#ifdef ONE_SIGNER
      showQc();
#else
      select (v : 0 .. HONEST - 1);
#endif
      mayCrash();
      select (vote : FIRST_VOTE .. LAST_VOTE);
      require(IS_IN_ORDER && IS_JUSTIFIED);
      if
      :: IS_AGAINST_LOCK -> findNewerQc(); require(hasNewerQc)
      :: else
      fi;
      sign();
      mayCrash();
#ifdef RELEASE_BEFORE_SYNC
      release(); mayCrash(); sync();
#else
      sync(); mayCrash(); release(); /* Rule S4. */
#endif
      goto done;
crash:
      recover();
done:
      skip; /* Spin allows no jump to a d_step. */
      d_step {
        isGoal = IS_GOAL;
        assert(!isGoal);
#ifdef ONE_SIGNER
        forgetQc();
#else
        forgetPastVotes();
#endif
        /* A finished request must not make equal states look different. */
        v = 0; vote = NONE; hasNewerQc = false; i = 0
      }
    }
  od
}
