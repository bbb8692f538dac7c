import { MessageCircle } from 'lucide-react'
import { Link } from 'wouter'
import { useText } from '../../../app/language/language.tsx'
import css from '../social.module.css'

/** Opens the direct chat with a VIVIM account. */
export function MessageLink({ id, label }: { id: string; label?: string }) {
  const text = useText()
  return (
    <Link href={`/messages?${new URLSearchParams({ to: id })}`} className={css.action}>
      <MessageCircle size={16} aria-hidden />
      {label ?? text('chat.message')}
    </Link>
  )
}
