/** A chat as Claude would export it, which made a document with sources, a diagram and a small page. */
import { claudeExport } from './import-session.ts'

const wiki = 'https://en.wikipedia.org/wiki'
const cited = [
  ['Give them six to eight hours of direct sun.', 'Tomato', `${wiki}/Tomato`],
  ['Soil in a pot dries much faster than a bed.', 'Container garden', `${wiki}/Container_garden`],
  [
    'Uneven watering causes the black patches called blossom end rot.',
    'Calcium deficiency',
    `${wiki}/Calcium_deficiency_(plant_disorder)`,
  ],
] as const

const plan = `# Tomatoes on a balcony

Three plants are enough for salads from July to September. ${cited[0][0]}

## What to grow

| Plant         | Pot       | Place               |
| ------------- | --------- | ------------------- |
| Bush cherry   | 15 litres | On the railing      |
| Yellow cherry | 20 litres | In the sunny corner |
| Plum          | 30 litres | Against the wall    |

## When

1. **March:** sow indoors, on the brightest windowsill.
2. **Mid May:** move them out, once the nights stay above 10 °C.
3. **From the first flowers:** feed every two weeks.

## Water

${cited[1][0]} Check every morning, and water until it runs out at the bottom. ${cited[2][0]}
`

const citationsIn = (text: string): object[] =>
  cited.map(([sentence, title, url]) => {
    const start = text.indexOf(sentence)
    return { title, url, start_index: start, end_index: start + sentence.length, details: { type: 'web_search_citation', url } }
  })

const diagram = `flowchart TD
  A[The leaves droop] --> B{Is the soil dry?}
  B -->|Yes| C[Water slowly]
  B -->|No| D{Is it a hot afternoon?}
  D -->|Yes| E[Wait until evening]
  D -->|No| F[Empty the saucer]`

const page = `import { useState } from 'react'
import { Droplets } from 'lucide-react'
import { Bar, BarChart, ResponsiveContainer, XAxis, YAxis } from 'recharts'

const pots = [['Bush cherry', 15], ['Yellow cherry', 20], ['Plum', 30]]

export default function Watering() {
  const [degrees, setDegrees] = useState(24)
  const data = pots.map(([name, size]) => ({ name, litres: Math.round((size * degrees) / 30) / 10 }))
  const total = data.reduce((sum, { litres }) => sum + litres, 0)
  return (
    <main className="mx-auto max-w-md space-y-5 p-6 text-gray-800">
      <h1 className="flex items-center gap-2 text-2xl font-semibold">
        <Droplets className="text-sky-600" /> About {total.toFixed(1)} litres today
      </h1>
      <label className="block">
        Highest temperature: {degrees} °C
        <input type="range" min="12" max="38" className="w-full" value={degrees} onChange={(event) => setDegrees(Number(event.target.value))} />
      </label>
      <ResponsiveContainer height={240}>
        <BarChart data={data}>
          <XAxis dataKey="name" />
          <YAxis unit=" l" domain={[0, 4]} />
          <Bar dataKey="litres" fill="#0284c7" radius={6} isAnimationActive={false} />
        </BarChart>
      </ResponsiveContainer>
    </main>
  )
}
`

const said = (text: string): object => ({ type: 'text', text })
const made = (input: object): object => ({ type: 'tool_use', name: 'artifacts', input })
const about = { id: 'plan', type: 'text/markdown', title: 'Balcony tomato plan' }
const longer = `${plan}\nBefore a weekend away, move the pots into the shade and stand each in a tray of water.\n`

const turns = [
  [said('I have a small south-facing balcony and have never grown anything. Can you write me a plan for tomatoes?')],
  [said('Here is a plan for three pots.'), made({ ...about, command: 'create', content: plan, md_citations: citationsIn(plan) })],
  [said('I am often away at weekends. And what do I do when the leaves droop?')],
  [
    made({ ...about, command: 'rewrite', content: longer, md_citations: citationsIn(longer) }),
    said(`I added weekends to the plan. For drooping leaves, feel the soil first:\n\n\`\`\`mermaid\n${diagram}\n\`\`\``),
  ],
  [said('Could you make something that tells me how much water to carry out?')],
  [
    said('This is a rough guide from the size of the pots and the temperature. Trust your finger over the number.'),
    made({ id: 'water', type: 'application/vnd.ant.react', title: 'How much water?', command: 'create', content: page }),
  ],
]

export const balconyExport = (now: number): object[] => claudeExport('balcony', 'Tomatoes on the balcony', turns, now)
