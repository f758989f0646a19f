//! Passes requests from other nodes that are not about consensus to whatever answers them.

use crate::{
    desk::{self, ACTIVITY},
    drills::{DRILL, Drills},
    jobs::{
        Jobs,
        status::{JOB_STATUS, job_status},
    },
};
use activity::Activity;
use raft::RequestHandler;
use std::sync::Arc;
use zeroize::Zeroizing;

/// Starts to answer other nodes.
pub fn attend(jobs: &Jobs, drills: &Arc<Drills>, activity: Option<Activity>) {
    let (ring, drills, frame) = (jobs.ring.clone(), drills.clone(), jobs.frame.clone());
    let handler: RequestHandler = Arc::new(move |from, role, request| {
        let (ring, drills, activity) = (ring.clone(), drills.clone(), activity.clone());
        let frame = frame.clone();
        Box::pin(async move {
            match request.first() {
                Some(&ACTIVITY) => desk::answer(activity, &request).await,
                Some(&DRILL) => drills.obey(from, role, &request).await,
                Some(&JOB_STATUS) => Ok(job_status(&frame)),
                _ => ring.answer(from, role, Zeroizing::new(request)).await,
            }
        })
    });
    jobs.cluster.answer_requests(handler);
}
