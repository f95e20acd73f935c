package network

import (
	"time"

	"example.org/hotline/hotline"
)

// DemoProfile is the name of the time limits that the demonstration uses.
const DemoProfile = "demo"

// DemoTerms returns time limits of seconds instead of hours, so that a person can watch every
// timer. None is below 2 s. Two are short because the demonstration lets them expire: acknowledging
// a FLASH alert, and releasing an IMMEDIATE one. All others are many times longer than a slow
// machine needs.
func DemoTerms() hotline.Terms {
	ms := func(d time.Duration) int64 { return d.Milliseconds() }
	four := func(flash, immediate, priority, routine time.Duration) hotline.Durations {
		return hotline.Durations{ms(flash), ms(immediate), ms(priority), ms(routine)}
	}
	const s, m = time.Second, time.Minute
	return hotline.Terms{
		Profile:      DemoProfile,
		Assess:       ms(2 * m),
		Alert:        four(8*s, 8*s, 2*m, 2*m),
		AlertCap:     ms(10 * m),
		FirstAttempt: four(2*s, 2*s, 5*s, 5*s),
		NextPath:     four(2*s, 2*s, 3*s, 3*s),
		NonDelivery:  four(m, m, 2*m, 2*m),
		Acknowledge:  four(12*s, m, 2*m, 2*m),
		Ratify:       ms(10 * m),
		LineTest:     ms(10 * s),
		LineReply:    ms(30 * s),
		OneOfficer:   true,
		Automatic:    true,
	}
}

// DemoQuestions returns the decision questions in the demonstration's convention.
func DemoQuestions() []string {
	return []string{
		"Does it leave our territory?",
		"Does it harm, or could it harm, a protected service?",
		"Can it spread further?",
		"Would the other side act on it?",
	}
}

// demoTranslations translates the questions and the always-notifiable items of the story's
// convention.
var demoTranslations = []hotline.Translation{
	{Language: "ar", Always: []string{"الصحة", "المنشآت النووية"}, Questions: []string{"هل يخرج من إقليمنا؟",
		"هل يضر بخدمة محمية أو قد يضر بها؟", "هل يمكن أن ينتشر أكثر؟", "هل سيتصرف الطرف الآخر بناء عليه؟"}},
	{Language: "es", Always: []string{"salud", "nuclear"}, Questions: []string{"¿Sale de nuestro territorio?",
		"¿Daña, o podría dañar, un servicio protegido?", "¿Puede extenderse más?", "¿Actuaría la otra parte?"}},
	{Language: "fr", Always: []string{"santé", "nucléaire"}, Questions: []string{"Sort-il de notre territoire ?",
		"Nuit-il, ou pourrait-il nuire, à un service protégé ?", "Peut-il s'étendre ?", "L'autre partie agirait-elle ?"}},
	{Language: "ru", Always: []string{"здравоохранение", "ядерные объекты"}, Questions: []string{
		"Выходит ли это за пределы нашей территории?", "Вредит ли это или может ли повредить защищаемой службе?",
		"Может ли это распространиться дальше?", "Примет ли другая сторона меры?"}},
	{Language: "zh", Always: []string{"卫生", "核设施"}, Questions: []string{"它是否越出我方领土？",
		"它是否损害或可能损害受保护的服务？", "它是否会进一步蔓延？", "对方是否会据此采取行动？"}},
}

// victimTerritory is the second party's territory, if it has a sensor.
var victimTerritory = []string{"203.0.113.0/24"}

// SampleTerritory holds the first party's networks in the bundled sample feed, and FeedTerritory
// its networks in the recorded traffic that sensor tests use. A test network has both by default,
// so either feed works without a flag. FeedTerritory says nothing about the real holders of these
// addresses.
var (
	SampleTerritory = []string{"198.51.100.0/24", "2001:db8:a::/48"}
	FeedTerritory   = []string{"8.42.77.0/24", "92.63.194.0/24", "54.235.163.0/24"}
)

// FlashTerm is the term to acknowledge a FLASH alert.
const FlashTerm = 4 * time.Second

// FaultTerms returns time limits under which only a FLASH alert becomes overdue within
// seconds. The timeouts for trying the next path are those of the crisis profile.
func FaultTerms() hotline.Terms {
	t := DemoTerms()
	crisis, _ := hotline.Profile("crisis")
	t.NextPath = crisis.NextPath
	long := (10 * time.Minute).Milliseconds()
	t.Profile, t.Assess, t.AlertCap, t.LineTest = "faults", long, long, (30 * time.Second).Milliseconds()
	t.Alert = hotline.Durations{long, long, long, long}
	t.NonDelivery = t.Alert
	t.Acknowledge = hotline.Durations{FlashTerm.Milliseconds(), long, long, long}
	return t
}
