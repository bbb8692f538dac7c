import { expect, it } from 'vitest'
import { chatgptChart, claudeChart } from './chart-table.ts'

it('writes ChatGPT’s chart with its title, labels and units', () => {
  const series = [{ dataKey: 'kg', label: 'Plums', valueSuffix: ' kg' }]
  const data = [{ kg: 14, month: 'July | early' }, { month: 'August' }]
  expect(chatgptChart({ chartType: 'bar', meta: { title: 'Harvest' }, xKey: 'month', series, data })).toBe(
    '**Harvest**\n\n| month | Plums |\n| --- | --- |\n| July \\| early | 14 kg |\n| August |  |',
  )
})

it('writes Claude’s chart with the titles of its axes', () => {
  const axes = { xAxis: { title: 'Day', data: ['Mon', 'Tue'] }, yAxis: { title: 'mm' } }
  expect(claudeChart({ ...axes, series: [{ name: 'Rain', color: '#00f', values: [0, 3] }] })).toBe(
    '| Day | Rain (mm) |\n| --- | --- |\n| Mon | 0 |\n| Tue | 3 |',
  )
  expect(claudeChart({ ...axes, series: [{ name: 'Rain', points: [{ x: 1, y: 2 }] }] })).toContain('| Rain | 1 | 2 |')
})

it.each([null, 3, {}, { series: [null], data: 'a' }])('writes nothing for %j', (chart) => {
  expect([chatgptChart(chart), claudeChart(chart)]).toEqual(['', ''])
})
