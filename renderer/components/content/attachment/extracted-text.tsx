import { FileText } from 'lucide-react'
import { Fold } from '../../../../node-core/view/fold.ts'
import { firstLine } from '../../../../node-core/view/tools/summary.ts'
import type { Unit } from '../../../../node-core/view/unit.ts'
import { useText } from '../../../app/language/language.tsx'
import { CodeBlock } from '../code/code-block.tsx'

/** Text that the provider extracted or transcribed from a file. */
export function ExtractedText({ unit }: { unit: Unit }) {
  const text = useText()
  return (
    <Fold
      id={unit.id}
      icon={FileText}
      title={text('content.file.text')}
      summary={firstLine(unit.text)}
      inside={() => <CodeBlock code={unit.text} name={unit.name} id={unit.id} wrapped />}
    />
  )
}
