/** The tables whose rows become blocks on a narrow screen. */
const reflowed = '.legend,.changes,.stacked,.events,.cells';

/**
 * The page's style sheet. Colours are variables; the dark theme applies only to screens, so print is always
 * light. Phase colours are Paul Tol's "light" scheme (personal.sron.nl/~pault), which suits dark text and is
 * safe for the colour-blind. Every phase also shows its number. The text of a bar is never cut: what does not
 * fit wraps to a second line, which is out of sight.
 */
export const style = `
:root{color-scheme:light;--page:#fbfbfa;--card:#fff;--ink:#1b1f24;--soft:#5a636e;--line:#dfe2e6;--strong:#868f99;
--pass:#15703f;--pass-tint:#e3f3e9;--fail:#b3261e;--fail-tint:#fdeae8;--unknown:#7a5200;--unknown-tint:#fbf0d9;
--accent:#1f5fa8;--dot:#1f5fa8;--fault:rgba(179,38,30,.07);--stall:rgba(179,38,30,.13);--hatch:#8b949e;--gutter:7.25rem}
@media screen and (prefers-color-scheme:dark){:root{color-scheme:dark;--page:#14171b;--card:#1b1f24;--ink:#e6e9ec;--soft:#9fa9b4;
--line:#31373e;--strong:#6b7580;--pass:#6fd39b;--pass-tint:#173526;--fail:#ff9a90;--fail-tint:#43201d;--unknown:#f0c466;
--unknown-tint:#3a2e12;--accent:#85b8f2;--dot:#85b8f2;--fault:rgba(255,154,144,.07);--stall:rgba(255,154,144,.15);--hatch:#7d8792}}
*{box-sizing:border-box}
html{-webkit-text-size-adjust:100%;text-size-adjust:100%}
body{margin:0 auto;padding:2.5rem 1.5rem 4rem;max-width:74rem;background:var(--page);color:var(--ink);
font:1rem/1.5 system-ui,-apple-system,"Segoe UI",Roboto,"Noto Sans","DejaVu Sans",sans-serif;font-variant-numeric:tabular-nums;overflow-wrap:break-word}
h1{font-size:clamp(1.375rem,1rem + 1.5vw,1.875rem);line-height:1.25;letter-spacing:-.012em;font-weight:650;margin:.6rem 0 .75rem;max-width:52rem;text-wrap:balance}
.home{margin:-1rem 0 .75rem;font-size:.875rem}
@media print{.home{display:none}}
h2{font-size:1.25rem;line-height:1.3;font-weight:650;letter-spacing:-.006em;margin:0 0 1rem}
h3{font-size:1rem;font-weight:600;margin:0}
section{margin-top:2.5rem}
.unseen-text,.untitled>h2{position:absolute;clip-path:inset(50%);height:1px;width:1px;overflow:hidden;white-space:nowrap}
section.latency{margin-top:1.5rem}
.keep,.note .keep{white-space:nowrap}
main>section:first-child{margin-top:1.75rem}
.whole{display:inline-block;max-width:100%}
code.command{-webkit-user-select:all;user-select:all;padding:.15rem .3rem;border-radius:.25rem;background:var(--card);box-shadow:0 0 0 1px var(--line);display:inline-block;max-width:100%}
.commands{margin:1rem 0 0}
.commands div{display:grid;grid-template-columns:19rem minmax(0,1fr);gap:.2rem 1rem;align-items:baseline;margin:.6rem 0}
.commands dd{grid-column:2;margin:0}
html:has(.contents){scroll-padding-top:5rem}
.contents{position:sticky;top:0;z-index:3;margin:1rem -.5rem 0;padding:.2rem 0;background:var(--page);border-bottom:1px solid var(--line);font-size:.8125rem}
.contents ul{display:flex;flex-wrap:wrap}
.contents a{display:block;padding:.25rem .5rem;white-space:nowrap;text-decoration:none;outline-offset:-2px}
.contents a:hover{text-decoration:underline}
p{margin:.4rem 0}
code{font:.9em/1.4 ui-monospace,"SF Mono",Menlo,Consolas,"DejaVu Sans Mono",monospace;overflow-wrap:anywhere}
ul{margin:0;padding:0;list-style:none}
em{font-style:normal}
a{color:var(--accent)}
.note,.meta,figcaption{color:var(--soft);font-size:.875rem}
.note{font-weight:400}
.what{margin:0;display:flex;flex-wrap:wrap;align-items:center;gap:.15rem .45rem}
.what b{font-weight:600}
.what .badge{margin-right:.3rem}
.badge{display:inline-block;padding:.08em .6em .1em;border-radius:1em;font-size:.8125rem;font-weight:650;white-space:nowrap}
.badge.pass{color:var(--pass);background:var(--pass-tint)}
.badge.fail{color:var(--fail);background:var(--fail-tint)}
.badge.unknown{color:var(--unknown);background:var(--unknown-tint)}
.badge.new{color:var(--accent);background:var(--page);box-shadow:inset 0 0 0 1px var(--accent)}
.against{margin:0 0 1rem}
pre{font-size:.82rem;line-height:1.4;white-space:pre-wrap;overflow-wrap:anywhere;margin:.4rem 0 .8rem}
pre ins,pre del{display:block;text-decoration:none}
pre ins{background:#2da44e26}pre del{background:#cf222e26}
pre.output{white-space:pre;margin:0 0 1rem;padding:.8rem 1rem;background:var(--card);border:1px solid var(--line);border-radius:.6rem;overflow-x:auto;font:.8125rem/1.5 ui-monospace,"SF Mono",Menlo,Consolas,"DejaVu Sans Mono",monospace}
.against li{display:flex;gap:.6rem;align-items:baseline;margin:.3rem 0}
.cautions{margin-top:1.25rem;padding:.55rem .8rem;border-radius:.4rem;background:var(--unknown-tint);font-size:.875rem}
.also{margin:0 0 1rem;max-width:60rem}
.changes .num{width:5.5rem;padding-right:1.25rem}
.changes .num b{display:block}
.changes .num span{font-size:.8125rem}
.changes tbody th{width:17rem;font-weight:400}
.changes th code{color:var(--soft);display:block}
.changes td:last-child{width:16rem}
.bad,strong.fail,b.fail{color:var(--fail)}
strong.unknown,b.unknown{color:var(--unknown)}
.below{display:block}
.spaced{list-style:disc;padding-left:1.2rem}
.spaced li::marker{color:var(--strong)}
.spaced li{margin:.35rem 0;max-width:60rem;overflow-wrap:anywhere}
.facts div{display:grid;grid-template-columns:auto minmax(0,1fr);gap:.2rem .8rem;margin:.6rem 0}
.facts dd{grid-column:2;margin:0}
.share{display:block;height:.7rem;min-width:2px;margin:.3rem 0 .15rem;border-radius:2px;background:var(--dot)}
.tag{border:1px solid var(--strong);border-radius:.25rem;padding:0 .3em;font-size:.8125rem;white-space:nowrap}
.figures{display:grid;grid-template-columns:repeat(auto-fit,minmax(9.5rem,1fr));margin:0;border:1px solid var(--line);border-radius:.6rem;overflow:hidden}
.figures>div{background:var(--card);box-shadow:0 0 0 .5px var(--line);padding:.85rem 1rem .9rem}
.figures dt{font-size:.8125rem;color:var(--soft)}
.figures dd{margin:0}
.figures b{display:block;font-size:1.625rem;line-height:1.3;font-weight:600;letter-spacing:-.015em}
.figures span{font-size:.8125rem}
article{background:var(--card);border:1px solid var(--line);border-radius:.6rem;padding:1.1rem 1.25rem 1.25rem;margin-top:1rem}
article h3 .name::first-letter{text-transform:uppercase}
article h3 .name::after{content:" ·";color:var(--soft)}
article h3 .name{display:inline-block}
.summary b{font-size:1.25rem;font-weight:600}
.bar{display:flex;gap:2px;height:2.75rem;margin-top:.75rem}
.part{min-width:3px;flex-basis:0;overflow:hidden;display:flex;flex-wrap:wrap;align-content:start;align-items:center;border-radius:2px;color:#14171b;
box-shadow:inset 0 0 0 1px rgba(0,0,0,.28);-webkit-print-color-adjust:exact;print-color-adjust:exact}
.part::before,.span::before{content:"";height:100%;width:1px}
.part b,.part i{font-size:.8125rem;font-style:normal;white-space:nowrap}
.part b{padding:0 .1rem 0 .3rem}
.part i{padding:0 .25rem 0 .35rem}
.p1{background:#77aadd}.p2{background:#eedd88}.p3{background:#ee8866}.p4{background:#44bb99}
.p5{background:#ffaabb}.p6{background:#bbcc33}.p7{background:#99ddff}.p8{background:#c9b7e8}
.unseen{background:repeating-linear-gradient(135deg,var(--hatch) 0 2px,var(--card) 2px 7px)}
.mixed{background-image:repeating-linear-gradient(135deg,#3c444d 0 1.5px,#fff 1.5px 5px);background-size:100% .6rem;background-position:bottom;background-repeat:no-repeat}
.part.unseen b,.part.unseen i{background:var(--card);color:var(--ink);padding:0 .3rem;margin-left:.25rem}
.ticks{position:relative;height:1.4rem;margin-top:.2rem;font-size:.75rem;color:var(--soft)}
.ticks span{position:absolute;transform:translateX(-50%);white-space:nowrap;padding-top:.25rem}
.ticks span::before{content:"";position:absolute;left:50%;top:0;height:.25rem;border-left:1px solid var(--strong)}
.ticks span:first-child{transform:none}
.ticks span:first-child::before{left:0}
.budget{display:grid;grid-template-columns:minmax(8rem,14rem) 1fr;gap:.1rem 1rem;align-items:center;margin:1rem 0 .5rem;font-size:.875rem}
.budget p{margin:0}
.meter{position:relative;height:.5rem;border-radius:.25rem;background:var(--line);-webkit-print-color-adjust:exact;print-color-adjust:exact}
.meter span{position:absolute;inset:0 auto 0 0;border-radius:.25rem;background:var(--accent)}
.meter .over{background:var(--fail)}
.meter i{position:absolute;top:-.2rem;bottom:-.2rem;border-left:2px solid var(--ink);margin-left:-2px}
.predicted.note::first-letter{text-transform:uppercase}
.budget details{grid-column:1/-1}
article details{border:0;font-size:.875rem}
article summary{padding:.35rem 0;color:var(--soft)}
.terms li{display:grid;grid-template-columns:3.75rem minmax(0,1fr)}
.terms b{font-weight:600;white-space:nowrap}
.scroll{overflow-x:auto;max-width:100%}
.scroll:has(.events){max-height:34rem;overflow-y:auto;border:1px solid var(--line);border-radius:.6rem;background:var(--card)}
:focus-visible{outline:2px solid var(--accent);outline-offset:2px;border-radius:.25rem}
table{border-collapse:collapse;width:100%;font-size:.875rem}
th,td{text-align:left;vertical-align:top;padding:.45rem 1.5rem .45rem 0;border-bottom:1px solid var(--line);font-weight:400}
tbody th{font-weight:600}
.indented th{padding-left:1rem;font-weight:400}
thead th{color:var(--soft);font-size:.8125rem;white-space:nowrap}
.num{text-align:right;white-space:nowrap}
td:last-child,th:last-child{padding-right:0}
.total>th,.total>td{font-weight:650;border-bottom:0}
.legend{margin-top:.25rem}
.legend .governed{min-width:11rem}
.legend tbody th{white-space:nowrap}
.key{display:inline-block;width:1.35rem;height:1.35rem;line-height:1.35rem;margin-right:.55rem;border-radius:.25rem;text-align:center;font-size:.75rem;font-weight:600;color:#14171b;
box-shadow:inset 0 0 0 1px rgba(0,0,0,.28);-webkit-print-color-adjust:exact;print-color-adjust:exact}
.key.unseen{color:var(--ink);text-shadow:0 0 3px var(--card),0 0 3px var(--card),0 0 3px var(--card)}
figure{margin:0}
figcaption{margin-top:.9rem;max-width:48rem}
figcaption ul{margin-top:.4rem}
.chart{position:relative}
.row{display:grid;grid-template-columns:var(--gutter) minmax(0,1fr)}
.label{position:relative;font-size:.8125rem;color:var(--soft);padding-right:.75rem}
.label b{color:var(--ink);font-size:.9375rem}
.level{position:absolute;right:.6rem;transform:translateY(-50%);font-size:.75rem;white-space:nowrap}
.panel{margin:1.4rem 0 .6rem}
.latency .plot{height:6.5rem}
.latency figcaption{margin:.2rem 0 0 var(--gutter);max-width:none}
.plot{position:relative;height:13rem;border-left:1px solid var(--strong);border-bottom:1px solid var(--strong)}
svg{position:absolute;inset:0;width:100%;height:100%;overflow:visible;-webkit-print-color-adjust:exact;print-color-adjust:exact}
svg path{fill:none;vector-effect:non-scaling-stroke}
.grid{stroke:var(--line);stroke-width:1}
.edge{stroke:var(--strong);stroke-width:1;stroke-dasharray:4 3}
.dots{stroke:var(--dot);stroke-width:3;stroke-linecap:round;stroke-opacity:.75}
.errors{stroke:var(--fail);stroke-width:6;stroke-linecap:square}
rect.fault{fill:var(--fault)}rect.stall{fill:var(--stall)}
.caption{position:absolute;bottom:100%;font-size:.75rem;font-weight:600;white-space:nowrap;color:var(--fail)}
.lane{margin-top:3px}
.lane .label{line-height:1.375rem}
.track{position:relative;height:1.375rem}
.span{position:absolute;top:0;bottom:0;overflow:hidden;border-radius:.2rem;font-size:.75rem;line-height:1.375rem;white-space:nowrap;min-width:2px;-webkit-print-color-adjust:exact;print-color-adjust:exact}
.span{display:flex;flex-wrap:wrap;align-content:start}
.span i{font-style:normal;white-space:pre}
.span i:first-child{padding-left:.3rem}
.colours{display:flex;flex-wrap:wrap;gap:.1rem 1rem;margin:.3rem 0 0 var(--gutter);font-size:.75rem;color:var(--soft)}
.colours .span{position:static;display:inline-flex;width:1.1rem;height:.75rem;margin-right:.35rem;vertical-align:-.1rem}
.span.fault{background:var(--fail-tint);color:var(--fail);box-shadow:inset 3px 0 0 var(--fail)}
.span.window{border:1px dashed var(--strong);line-height:1.25rem}
.span.failing{background:var(--fail);color:var(--card)}
.span.active{background:var(--pass-tint);color:var(--pass);box-shadow:inset 0 0 0 1px var(--pass)}
.span.degraded{background:var(--unknown-tint);color:var(--unknown);box-shadow:inset 0 0 0 1px var(--unknown)}
.span.off{color:var(--soft);border:1px dashed var(--strong);line-height:1.25rem}
.span.changing{background:color-mix(in srgb,var(--accent) 22%,var(--card));box-shadow:inset 0 0 0 1px var(--accent)}
.span.held{background:var(--line);box-shadow:inset 0 0 0 1px var(--strong)}
.axis .track{height:1.25rem}
.axis{margin-top:.35rem}
.tick{position:absolute;transform:translateX(-50%);font-size:.75rem;color:var(--soft)}
.tick:first-child:not(.middle){transform:none}
.tick.end{transform:translateX(-100%)}
td ul{min-width:15rem}
.filter{display:flex;flex-wrap:wrap;gap:.5rem 1.1rem;align-items:center;margin-bottom:.75rem;font-size:.875rem}
[hidden]{display:none}
.filter select,.filter input[type=search]{font:inherit;color:inherit;background:var(--card);border:1px solid var(--strong);border-radius:.35rem;padding:.25rem .5rem;margin-left:.3rem;max-width:12rem}
.filter output{color:var(--soft);margin-left:auto}
.events td,.events th{padding:.3rem .9rem}
.events td.plus-minus{padding-left:0}
.events th.plus-minus{text-align:left}
.events thead th{position:sticky;top:0;background:var(--card);box-shadow:0 1px 0 var(--line);border-bottom:0;padding:.5rem .9rem}
.events td.text{width:100%;overflow-wrap:anywhere}
.events .log code{display:block;color:var(--soft);font-size:.8125rem;line-height:1.5}
.events .source,.events .node{white-space:nowrap}
.subject{font-weight:600}
details{border-bottom:1px solid var(--line)}
summary{padding:.7rem 0;cursor:pointer}
summary h3,summary h4{display:inline}
summary h4{font:inherit}
details>:not(summary){margin-bottom:1rem}
details tbody tr:last-child>*{border-bottom:0}
section>h3{margin:1.5rem 0 .5rem}
.files{columns:16rem}
@media (max-width:46rem){
:root{--gutter:3.1rem}
body{padding:1.25rem 1rem 3rem}
section{margin-top:2.25rem}
article{padding:.9rem 1rem 1rem}
.figures{grid-template-columns:repeat(2,1fr)}
.figures>div:last-child:nth-child(odd){grid-column:span 2}
.budget{grid-template-columns:1fr;gap:.4rem}
.facts div,.commands div{display:block}
.contents{margin-inline:-1rem}
.contents ul{flex-wrap:nowrap;overflow-x:auto;padding:0 .5rem}
.contents a{padding:.6rem .5rem}
.colours{margin-left:0}
.against li{display:block}
:is(${reflowed}),:is(${reflowed}) tbody{display:block}
:is(${reflowed}) thead{position:absolute;clip-path:inset(50%);height:1px;overflow:hidden}
:is(${reflowed}) tr{display:grid;padding:.55rem 0;border-bottom:1px solid var(--line)}
:is(${reflowed}) tr>*{border:0;padding:0;width:auto}
.legend tr{grid-template-columns:1fr auto}
.legend .total{border-bottom:0}
.legend .evidence,.legend .governed{grid-column:1/-1;padding:.15rem 0 0 1.9rem}
.legend td:empty{display:none}
.latency figcaption{margin-left:0}
.changes tr{grid-template-columns:4.5rem 1fr;gap:.2rem .75rem}
.changes tr>.num{grid-row:1/4;white-space:normal}
.changes tr>:not(.num){grid-column:2}
.changes td:nth-child(3){color:var(--soft)}
.stacked tr{grid-template-columns:1fr auto;gap:.1rem .75rem}
.stacked td:last-child{grid-column:1/-1}
.plot{height:10rem}
.level{font-size:.6875rem;right:.35rem}
.panel .label b{position:absolute;left:calc(100% + .5rem);top:-2.4rem;white-space:nowrap}
.panel{margin-top:2.7rem}
.lane:not(.axis) .label{grid-column:1/-1;padding-left:var(--gutter);line-height:1.4}
.lane:not(.axis) .label:empty{display:none}
.lane .track{grid-column:2}
.tick.odd{display:none}
th,td{padding-right:.9rem}
.filter output{margin-left:0;flex-basis:100%}
.filter{gap:.6rem}
.filter label{flex:1 1 8rem}
.filter select,.filter input[type=search]{display:block;width:100%;max-width:none;margin:.15rem 0 0;padding:.45rem .5rem}
.filter .tick-box{flex:0 0 auto;align-self:end;padding-bottom:.4rem}
.events tr{grid-template-columns:auto 1fr auto auto;gap:0 .75rem;padding:.45rem .8rem}
.events tr[hidden]{display:none}
.events td{text-align:left}
.events .source,.events .node{color:var(--soft)}
.events .text{grid-column:1/-1}
.scroll:has(.events){max-height:28rem}
}
@media print{
@page{margin:14mm}
:root{--page:#fff}
html{font-size:11.5px}
body{padding:0;max-width:none}
section{margin-top:1.8rem}
th,td{padding-top:.2rem;padding-bottom:.2rem}
.governed{min-width:14rem}
footer{break-before:avoid}
summary{padding:.4rem 0}
.filter,.contents{display:none}
.scroll,.scroll:has(.events){overflow:visible;max-height:none;border:0}
.events thead th{position:static}
pre.output{white-space:pre-wrap}
article,.row,tr,.figures,.against li{break-inside:avoid}
h2,h3,summary{break-after:avoid}
thead{display:table-header-group}
.chart{break-inside:avoid}
.plot{height:9rem}
summary{list-style:none}
summary::-webkit-details-marker{display:none}
details::details-content{content-visibility:visible;height:auto}
td,th{overflow-wrap:anywhere}
}
`;
