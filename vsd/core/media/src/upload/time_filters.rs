//! The filters of ffmpeg that correct the times of a track which has failed its [check](super::check).

use vsd_core_state::meta::table::Mismatch;

/// Stretches audio by up to a tenth once it is 20 ms from its times, and fills gaps of more than 100 ms with silence.
const FOLLOW_TIMES: &str = "aresample=async=4800:min_comp=0.02:min_hard_comp=0.1";
/// Keeps a frame 4 ms behind the one before. ffmpeg's times overlap at some edits of a stream with B-frames.
const KEEP_FRAMES_APART: &str = "if(N,max(PTS,PREV_OUTPTS+0.004/TB),PTS)";

/// `reordered_frames` is the number of frames that the decoder holds back.
pub(super) fn correct_video(mismatch: Mismatch, fps_milli: u32, reordered_frames: u32) -> String {
    let frame = format!("1000/{}", if fps_milli == 0 { 25_000 } else { fps_milli });
    let time = match mismatch {
        Mismatch::RepeatedTimes => steady_clock(&frame),
        Mismatch::MissingOffsets => undo_decoder_delay(&frame, reordered_frames),
        _ => KEEP_FRAMES_APART.to_owned(),
    };
    format!("setpts={}", escaped(&time))
}

pub(super) fn correct_audio() -> String {
    format!("asetpts={},{FOLLOW_TIMES}", escaped(&steady_clock("NB_SAMPLES/SR")))
}

/// Makes an expression the option of a filter. In a graph, commas and semicolons would end the filter.
pub(super) fn escaped(expression: &str) -> String {
    expression.replace(',', r"\,").replace(';', r"\;")
}

/// The expression that makes times rise and keeps every frame. `frame` is the duration of one, in seconds.
///
/// Register 0 has what is added to the times since the clock last started again, and register 1 the last time that was trusted.
fn steady_clock(frame: &str) -> String {
    // A jump ahead is believed only once a second frame confirms it.
    let is_outlier = format!("gt(T-ld(1),max(1,10*{frame}))*eq(PREV_INT,ld(1))");
    let follow_restart = format!("if(lt(T,ld(1)-0.5),st(0,PREV_OUTT+{frame}-T))");
    let trusted = format!("{follow_restart};max(st(1,T)+ld(0),PREV_OUTT+min({frame}/2,0.004))");

    format!("if(N,if({is_outlier},PREV_OUTT+{frame},{trusted}),st(1,T))/TB")
}

/// The expression that times frames which have no presentation times. ffmpeg gives each the time of the packet that made the
/// decoder release it, which is late by the frames that it holds back, and gives those at the end one time.
fn undo_decoder_delay(frame: &str, reordered_frames: u32) -> String {
    let frame = format!("{frame}/TB");
    let time = format!("PTS-{reordered_frames}*{frame}");

    let later = format!("if(gt({time},PREV_OUTPTS+{frame}/2),{time},PREV_OUTPTS+{frame})");
    format!("if(N,{later},PTS)")
}
