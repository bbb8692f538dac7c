import { ArrowLeft } from 'lucide-react'
import { Link } from 'wouter'
import css from './back-link.module.css'

/** A link to the parent screen. */
export const BackLink = ({ to, name }: { to: string; name: string }) => (
  <Link href={to} className={css.back}>
    <ArrowLeft size={16} aria-hidden />
    {name}
  </Link>
)
