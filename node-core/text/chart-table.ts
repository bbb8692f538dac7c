/** Writes the data of a chat site's chart as a Markdown table, with its labels and units. Pure. */

type Fields = Readonly<Record<string, unknown>>

const MAX_ROWS = 500
const MAX_COLUMNS = 20

const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {})
const listOf = (value: unknown, most = MAX_ROWS): unknown[] => (Array.isArray(value) ? value.slice(0, most) : [])
const wordOf = (value: unknown): string =>
  typeof value === 'string' || typeof value === 'number' ? `${value}`.replace(/\s+/g, ' ').replace(/[\\|]/g, '\\$&').trim() : ''

function tableOf(head: readonly unknown[], rows: readonly (readonly unknown[])[]): string {
  const line = (cells: readonly unknown[]): string => `| ${cells.join(' | ')} |`
  return rows.length === 0 ? '' : [head, head.map(() => '---'), ...rows].map(line).join('\n')
}
const paragraphs = (...texts: string[]): string => texts.filter(Boolean).join('\n\n')

/** ChatGPT's chart has records in `data`, and `series` names and labels their fields. Empty if there is no data. */
export function chatgptChart(chart: unknown): string {
  const { meta, series, data, xKey, nameKey, xAxisLabel } = fieldsOf(chart)
  const records = listOf(data).map(fieldsOf)
  const described = listOf(series, MAX_COLUMNS).map(fieldsOf)
  const keys = [...new Set(records.flatMap(Object.keys))].filter((key) => !/^(?:colou?r|fill)$/.test(key)).slice(0, MAX_COLUMNS)
  const first = keys.find((key) => key === (xKey ?? nameKey)) ?? keys[0]
  const columns = keys
    .toSorted((a, b) => Number(b === first) - Number(a === first))
    .map((key, at) => ({
      key,
      ...(at === 0
        ? { label: xAxisLabel }
        : described.find(({ dataKey }, n) => (dataKey === undefined ? n === at - 1 : dataKey === key))),
    }))
    .map(fieldsOf)
  const cell = (record: Fields, { key, valuePrefix, valueSuffix }: Fields): string => {
    const value = wordOf(record[`${key}`])
    return value && wordOf(valuePrefix) + value + (/^\s/.test(`${valueSuffix}`) ? ' ' : '') + wordOf(valueSuffix)
  }
  const table = tableOf(
    columns.map(({ key, label }) => wordOf(label) || wordOf(key)),
    records.map((record) => columns.map((column) => cell(record, column))),
  )
  const { title, description, footer } = fieldsOf(meta)
  return table && paragraphs(wordOf(title) && `**${wordOf(title)}**`, wordOf(description), table, wordOf(footer))
}

/** Claude's chart has `values` or `points` in each series. An axis's title is its unit. Empty if there is no data. */
export function claudeChart(chart: unknown): string {
  const { series, xAxis, x_axis, yAxis, y_axis } = fieldsOf(chart)
  const [x, y] = [fieldsOf(xAxis ?? x_axis), fieldsOf(yAxis ?? y_axis)]
  const all = listOf(series, MAX_COLUMNS).map(fieldsOf)
  const [across, unit] = [wordOf(x['title']), wordOf(y['title'])]
  const points = all.flatMap(({ name, points }) =>
    listOf(points).map((point) => [name, fieldsOf(point)['x'], fieldsOf(point)['y']].map(wordOf)),
  )
  if (points.length > 0) return tableOf(['', across || 'x', unit || 'y'], points)
  const labels = listOf(x['data'] ?? y['data'])
  const columns = all.map(({ values }) => listOf(values))
  const length = Math.max(0, ...columns.map((values) => values.length))
  return tableOf(
    [across, ...all.map(({ name }) => (wordOf(name) && unit ? `${wordOf(name)} (${unit})` : wordOf(name) || unit))],
    Array.from({ length }, (_, at) => [labels[at] ?? at + 1, ...columns.map((values) => values[at])].map(wordOf)),
  )
}
