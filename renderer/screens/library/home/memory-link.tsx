import { Link } from 'wouter'
import { useText } from '../../../app/language/language.tsx'
import buttons from '../../../components/button.module.css'
import { useMemoryApplies } from '../../../queries/library/memory.ts'

export default function MemoryLink() {
  const text = useText()
  if (!useMemoryApplies()) return null
  return (
    <Link href="/memory" className={`${buttons['button']} ${buttons['plain']}`}>
      {text('memory.title')}
    </Link>
  )
}
