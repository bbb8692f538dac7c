/** A fictional coding session with a failing test, a wrong first attempt and two commits. */
import { edit, run, type Turn } from './import-session.ts'

export const longSession = { id: 'ses_dates', title: 'Late dinners land on the wrong day' }
export const longTurns: Turn[] = [
  {
    prompt: 'I paid for dinner at half past midnight on Saturday, and the app lists it under Friday. Find out why.',
    tools: [
      run('grep -rn dayOf src', 'src/days.ts:1:export const dayOf = (time: number) =>\nsrc/list.ts:8:  dayOf(expense.time)'),
      run('cat src/days.ts', 'export const dayOf = (time: number) =>\n  new Date(time).toISOString().slice(0, 10)'),
    ],
    answer:
      '`dayOf` takes the date from `toISOString`, which is always in UTC. In summer, 00:30 in Lisbon is 23:30 UTC on the day before.',
  },
  {
    prompt: 'Why did no test notice?',
    tools: [run('grep -n 2026 test/days.test.ts', "4:  expect(day('2026-01-10T12:00Z')).toBe('2026-01-10')")],
    answer:
      'The only test uses noon in January. It misses the fault twice:\n\n- Noon is far from midnight.\n- In winter, Lisbon’s time is the same as UTC.',
  },
  {
    prompt: 'Write a test that fails first.',
    tools: [
      edit('test/days.test.ts', '})\n', "  expect(day('2026-07-10T23:30Z')).toBe('2026-07-11')\n})\n"),
      run('npm test', "FAIL test/days.test.ts\nAssertionError: expected '2026-07-10' to be '2026-07-11'", 1),
    ],
    answer: 'The test now fails in the same way as your dinner: it gets the 10th instead of the 11th.',
  },
  {
    prompt: 'Now fix it.',
    tools: [
      edit(
        'src/days.ts',
        'new Date(time).toISOString().slice(0, 10)',
        'Temporal.Instant.fromEpochMilliseconds(time)\n    .toZonedDateTimeISO(Temporal.Now.timeZoneId())\n    .toPlainDate()\n    .toString()',
      ),
      run('npm test', 'Tests  9 passed (9)'),
    ],
    answer: 'The day now comes from the device’s time zone, and the tests pass.',
  },
  {
    prompt: 'What if one of us opens the list after flying to New York?',
    tools: [
      run('TZ=America/New_York npm test', "FAIL test/days.test.ts\nAssertionError: expected '2026-07-10' to be '2026-07-11'", 1),
    ],
    answer:
      'Then the dinner moves back to Friday, so my fix was wrong. There are three choices:\n\n| Zone of | Same for everyone | Cost |\n| --- | --- | --- |\n| The device | No | None |\n| The trip | Yes | One field |\n| Each expense | Yes | A field in every row |\n\nI would use the trip’s, unless your trips cross time zones.',
  },
  {
    prompt: 'They do not. Use the trip’s.',
    tools: [
      edit('src/trip.ts', '  name: string\n', '  name: string\n  zone: string\n'),
      edit('src/days.ts', '(time: number)', '(time: number, zone: string)'),
      edit('src/days.ts', 'Temporal.Now.timeZoneId()', 'zone'),
      edit('src/list.ts', 'dayOf(expense.time)', 'dayOf(expense.time, trip.zone)'),
      edit('test/days.test.ts', 'dayOf(Date.parse(text))', "dayOf(Date.parse(text), 'Europe/Lisbon')"),
      run('TZ=America/New_York npm test', 'Tests  9 passed (9)'),
    ],
    answer: 'A trip now has a time zone, and `dayOf` requires it. The tests also pass with the clock set to New York.',
  },
  {
    prompt: 'The trips that we have saved have no zone.',
    tools: [edit('src/store.ts', 'return saved', "return { zone: 'UTC', ...saved }"), run('npm test', 'Tests  9 passed (9)')],
    answer: 'They load with UTC, so their lists stay as they are until you give them a zone. No stored time changes.',
  },
  {
    prompt: 'Commit that. Does anything else count days?',
    tools: [
      run(
        'git commit -am "Group expenses by the day at the destination"',
        '[main 7be20a1] Group expenses by the day at the destination',
      ),
      run('grep -rn 86_400_000 src', 'src/nights.ts:2:  Math.floor((end - start) / 86_400_000)'),
    ],
    answer:
      'Committed. One more place does: `nights` divides by 24 hours.\n\nThe day on which the clocks go forward has 23. A stay from noon on 27 March to noon on 30 March lasts 71 hours, so it counts as two nights instead of three.',
  },
  {
    prompt: 'That could be our weekend. Fix it too.',
    tools: [
      edit(
        'src/nights.ts',
        'Math.floor((end - start) / 86_400_000)',
        'Temporal.PlainDate.from(dayOf(start, zone)).until(dayOf(end, zone)).days',
      ),
      edit('test/nights.test.ts', '})\n', "  expect(stay('2026-03-27T12:00Z', '2026-03-30T11:00Z')).toBe(3)\n})\n"),
      run('npm test', 'Tests  9 passed (9)'),
    ],
    answer: 'Nights are now the difference between two calendar dates, whatever the hours.',
  },
  {
    prompt: 'Commit, and sum it up for Bob.',
    tools: [run('git commit -am "Count nights by the calendar"', '[main d94f3c8] Count nights by the calendar')],
    answer:
      'Expenses are now grouped by the day **in the trip’s time zone**, so a dinner after midnight has the same date on everyone’s phone. Nights are counted by the calendar, because dividing by 24 hours lost one when the clocks went forward.\n\nSaved trips stay on UTC until you give them a zone.',
  },
]
