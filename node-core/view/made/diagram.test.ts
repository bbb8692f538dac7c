import { expect, it } from 'vitest'
import { withQuotedLabels } from './diagram.ts'

it.each([
  ['A[Soak (overnight)] --> B{Soft (yet)?}', 'A["Soak (overnight)"] --> B{"Soft (yet)?"}'],
  ['A -->|wait (1 h)| B(Boil (gently)) --> C[jars[0]]', 'A -->|"wait (1 h)"| B("Boil (gently)") --> C["jars[0]"]'],
])('quotes the labels in %s', (line, quoted) => expect(withQuotedLabels(`graph TD\n${line}`)).toBe(`graph TD\n${quoted}`))

it.each([
  'graph TD\nA[(Store)] --> B((Round)) --> C([End]) --> D[[Part]] --> E{{Six}} --> F["f(x[0])"] --> G[Plain]',
  'graph TD\nstyle A fill:rgb(calc(1),2,3)',
  'classDiagram\nJar : fill(List[a](b))',
])('leaves %j as it is', (source) => expect(withQuotedLabels(source)).toBe(source))
