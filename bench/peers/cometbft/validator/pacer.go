package validator

import (
	"time"

	"github.com/cometbft/cometbft/config"
)

// pacer gives CometBFT the block rate of Potoroo, whose interval includes the time of consensus. A fixed timeout_commit
// would add to that time, and leave a saturated network idle after each block.
type pacer struct {
	consensus               *config.ConsensusConfig
	interval, emptyInterval time.Duration
	// When the current height began, and when the node last had a transfer.
	start, lastBusy time.Time
}

// scheduleNextHeight sets timeout_commit, which the calling goroutine reads after the block. One height starts in each
// interval of the clock, which keeps the validators in step. A late one starts at once.
func (p *pacer) scheduleNextHeight(hasTransfers bool) {
	now, interval := time.Now(), p.interval
	if hasTransfers {
		p.lastBusy = now
	} else if now.Sub(p.lastBusy) > 2*p.emptyInterval {
		interval = p.emptyInterval
	}
	// A node that syncs is ahead of its schedule.
	if p.start.After(now) {
		p.start = now
	}
	p.consensus.TimeoutCommit = max(0, p.start.Truncate(interval).Add(interval).Sub(now))
	p.start = now.Add(p.consensus.TimeoutCommit)
}
