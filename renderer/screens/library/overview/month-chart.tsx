/** A bar for each month, divided by assistant. The table below it is the same for a keyboard and a screen reader. */
import { useIntl } from 'react-intl'
import type { libraryOverview } from '../../../../node-core/contract/api/library/overview.ts'
import type { Source } from '../../../../node-core/contract/content.ts'
import type { Output } from '../../../../node-core/contract/method.ts'
import { useText } from '../../../app/language/language.tsx'
import { sourceName } from '../../../components/format/source-name.ts'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import css from './overview.module.css'

type Months = Output<(typeof libraryOverview)['library.months']>

/** Earlier months are only in the table. */
const MAX_BARS = 60
/** Further assistants share the last colour. */
const COLOURS = 6

const totalOf = (items: Months['items'] = []): number => items.reduce((sum, { count }) => sum + count, 0)
const numberOf = (month: string): number => Number(month.slice(0, 4)) * 12 + Number(month.slice(5)) - 1
const monthOf = (number: number): string => `${Math.floor(number / 12)}-${String((number % 12) + 1).padStart(2, '0')}`

export function MonthChart({ months, open }: { months: Months | undefined; open: (month: string) => void }) {
  const text = useText()
  const intl = useIntl()
  const items = months?.items ?? []
  if (months && items.length === 0) return null
  const byMonth = Map.groupBy(items, ({ month }) => month)
  const sources = [...Map.groupBy(items, ({ source }) => source)]
    .sort((a, b) => totalOf(b[1]) - totalOf(a[1]))
    .map(([one]) => one)
  const colourOf = (source: Source): number => Math.min(sources.indexOf(source), COLOURS - 1)
  const numbers = [...byMonth.keys()].map(numberOf)
  const last = numbers.at(-1) ?? 0
  const first = numbers.find((number) => number > last - MAX_BARS) ?? 1
  const bars = Array.from({ length: last - first + 1 }, (_, at) => monthOf(first + at))
  const most = Math.max(1, ...bars.map((month) => totalOf(byMonth.get(month))))
  const nameOf = (month: string): string => intl.formatDate(`${month}-15T12:00`, { month: 'short', year: 'numeric' })
  const partsOf = (month: string): string =>
    intl.formatList(
      (byMonth.get(month) ?? []).map(({ source, count }) => `${sourceName(source, text)} ${intl.formatNumber(count)}`),
      { type: 'unit' },
    )
  return (
    <div className={css.chart}>
      <div className={css.bars} aria-hidden>
        {bars.map((month) => (
          // biome-ignore lint/a11y/noStaticElementInteractions lint/a11y/useKeyWithClickEvents: the table has a button for each month.
          <span
            key={month}
            data-month={month}
            title={`${nameOf(month)}\n${partsOf(month)}`}
            onClick={() => byMonth.has(month) && open(month)}
          >
            {byMonth
              .get(month)
              ?.toSorted((a, b) => colourOf(a.source) - colourOf(b.source))
              .map(({ source, count }) => (
                <span key={source} data-colour={colourOf(source)} style={{ blockSize: `${(100 * count) / most}%` }} />
              ))}
          </span>
        ))}
      </div>
      <div className={css.legend} aria-hidden>
        <span>{bars[0] && nameOf(bars[0])}</span>
        <span>
          {sources.map((source) => (
            <span key={source}>
              <i data-colour={colourOf(source)} /> {sourceName(source, text)}
            </span>
          ))}
        </span>
        <span>{bars.length > 1 && nameOf(monthOf(last))}</span>
      </div>
      <Disclosure title={text('organize.months.table')}>
        <table>
          <thead>
            <tr>
              <th scope="col">{text('organize.months.month')}</th>
              <th scope="col">{text('library.list')}</th>
            </tr>
          </thead>
          <tbody>
            {[...byMonth.keys()].reverse().map((month) => (
              <tr key={month}>
                <th scope="row">
                  <button type="button" className={css.month} onClick={() => open(month)}>
                    {nameOf(month)}
                  </button>
                </th>
                <td>{partsOf(month)}</td>
              </tr>
            ))}
            {!!months?.undated && (
              <tr>
                <th scope="row">{text('team.project.undated')}</th>
                <td>{intl.formatNumber(months.undated)}</td>
              </tr>
            )}
          </tbody>
        </table>
      </Disclosure>
    </div>
  )
}
